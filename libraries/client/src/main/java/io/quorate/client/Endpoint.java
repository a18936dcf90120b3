package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.grpc.ClientInterceptor;
import io.quorate.client.connection.HostResolver;
import io.quorate.net.tls.Tls;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/// The address at which a node serves clients.
///
/// @param host a name or an address; an IPv6 address without brackets
/// @param port 1 to 65535
/// @param tls absent for plain text
/// @param credentials the user who sends requests; absent if the server needs none
/// @param interceptors see [#withInterceptors]
@API(status = STABLE)
public record Endpoint(
    String host,
    int port,
    Optional<Tls> tls,
    Optional<Credentials> credentials,
    List<ClientInterceptor> interceptors) {
  public Endpoint {
    interceptors = List.copyOf(interceptors);
    if (host.isEmpty()) {
      throw new IllegalArgumentException("an endpoint needs a host");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
    }
  }

  /// An endpoint without interceptors.
  public Endpoint(String host, int port, Optional<Tls> tls, Optional<Credentials> credentials) {
    this(host, port, tls, credentials, List.of());
  }

  /// An endpoint without TLS.
  public Endpoint(String host, int port) {
    this(host, port, Optional.empty());
  }

  /// An endpoint without a user.
  public Endpoint(String host, int port, Optional<Tls> tls) {
    this(host, port, tls, Optional.empty());
  }

  /// The same endpoint, with TLS that offers `h2` by ALPN, such as [ClientTls] makes.
  public Endpoint withTls(Tls tls) {
    return new Endpoint(host, port, Optional.of(tls), credentials, interceptors);
  }

  /// The same endpoint, for requests of this user. Use the same user for all nodes of a cluster.
  public Endpoint withCredentials(Credentials user) {
    return new Endpoint(host, port, tls, Optional.of(user), interceptors);
  }

  /// The same endpoint, with more interceptors for all calls to this node, such as [ClientMetrics].
  /// As in gRPC, the last one runs first. They see neither the login nor the token. They run on
  /// event loops, so they must not block, and they must not repeat a call.
  public Endpoint withInterceptors(ClientInterceptor... more) {
    return new Endpoint(
        host,
        port,
        tls,
        credentials,
        Stream.concat(interceptors.stream(), Arrays.stream(more)).toList());
  }

  /// Reads `host:port`, `http://host:port` or `https://host:port`; an IPv6 address stands in
  /// brackets. With `https` the node's certificate must be from an authority that Java trusts.
  ///
  /// @throws IllegalArgumentException naming the text and what is allowed
  public static Endpoint parse(String text) {
    var stripped = text.strip();
    var secure = stripped.startsWith("https://");
    try {
      var url = secure || stripped.startsWith("http://") ? stripped : "http://" + stripped;
      var uri = withoutUnderscores(url);
      var path = uri.getPath();
      if (uri.getHost() == null || uri.getPort() < 0 || !(path.isEmpty() || path.equals("/"))) {
        throw malformed(text);
      }
      var start = uri.toString().lastIndexOf(uri.getHost() + ":");
      var host = url.substring(start, start + uri.getHost().length());
      var endpoint =
          new Endpoint(
              host.startsWith("[") ? host.substring(1, host.length() - 1) : host, uri.getPort());
      return secure ? endpoint.withTls(ClientTls.BY_JAVA) : endpoint;
    } catch (URISyntaxException e) {
      throw malformed(text);
    }
  }

  /// Reads a comma-separated list of endpoints.
  ///
  /// @throws IllegalArgumentException as [#parse], also for an empty list
  public static List<Endpoint> parseList(String text) {
    return Arrays.stream(text.split(",", -1)).map(Endpoint::parse).toList();
  }

  /// The target for gRPC, which resolves the host name when it connects.
  ///
  /// @throws IllegalArgumentException if the host name is malformed
  String target() {
    try {
      withoutUnderscores("//" + authority()).parseServerAuthority();
      return new URI(HostResolver.SCHEME, "", "/" + authority(), null).toString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("endpoint " + this + " names no host", e);
    }
  }

  /// To Java's parser a name with an underscore is no host, so a letter stands in for it.
  private static URI withoutUnderscores(String url) throws URISyntaxException {
    return new URI(url.replace('_', 'x'));
  }

  private String authority() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  private static IllegalArgumentException malformed(String text) {
    return new IllegalArgumentException(
        "endpoint \""
            + text
            + "\" is neither host:port nor http://host:port nor https://host:port");
  }

  /// `host:port` or `https://host:port`, as [#parse] reads it.
  @Override
  public String toString() {
    return (tls.isPresent() ? "https://" : "") + authority();
  }
}
