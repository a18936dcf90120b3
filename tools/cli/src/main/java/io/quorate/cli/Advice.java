package io.quorate.cli;

import io.quorate.client.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a user can do about a common failure of a request.
public final class Advice {
  /// By the words of the failure.
  private static final List<Map.Entry<String, String>> KNOWN =
      List.of(
          Map.entry("user name is empty", "see --user"),
          Map.entry(
              "Method not found: quorate.v1.Keyspaces/ForceRemoval",
              "nothing was forced, because that needs Quorate 0.6: name an upgraded member with --endpoints"),
          Map.entry(
              "Connection refused",
              "no server listens there: start 'quorate server', or name another one with --endpoints"),
          Map.entry("not signed by a trusted authority", "name its authority with --cacert"),
          Map.entry(
              ") is not trusted: ",
              "check that --cacert names its authority, and that it is a server certificate"),
          Map.entry(
              ") is valid for ",
              "use one of these names in --endpoints, or add this one to the server's --cert-file"),
          Map.entry(
              ", and the clock here says", "renew the server's --cert-file, or correct the clock"),
          Map.entry("it demands a certificate", "name a client certificate with --cert and --key"),
          Map.entry(
              "it refuses the certificate of this side",
              "--cert and --key must name an unexpired client certificate from an authority in the server's --trusted-ca-file"),
          // With TLS 1.2, this is also the alert for a missing certificate.
          Map.entry(
              "it found nothing in common",
              "name a client certificate with --cert and --key, or check the server's --cipher-suites"),
          Map.entry(
              "version of TLS", "check the server's --tls-min-version and --tls-max-version"));

  /// The failures at a port that speaks another protocol.
  private static final Pattern OTHER_PROTOCOL =
      Pattern.compile(
          "Connection reset|Broken pipe|Network closed for unknown reason|HTTP status code"
              + "|does not speak TLS|Channel Pipeline|Hex dump|http2 exception"
              + "|ClosedChannelException|SSLEngine closed");

  /// What gRPC and Netty add for their developers.
  private static final Pattern INTERNALS = Pattern.compile("(?s)(\\n|\\.? Hex dump).*");

  private static final Pattern LEADING_ENDPOINT =
      Pattern.compile("((?:https://)?(?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d+)(?::| is) ");

  private static final String USE_CLIENT_PORT =
      "use the client port of --listen-client-urls, 2379 by default";

  /// A server begins its errors with its name, and the command does so, too.
  private static final Pattern SERVER_PREFIX = Pattern.compile("(^|(?<=[A-Z]: ))quorate: ");

  private Advice() {}

  /// The reason of a failure for a line that begins with the name of the command.
  public static String withoutServerPrefix(String why) {
    return SERVER_PREFIX.matcher(why).replaceAll("");
  }

  /// The reason of a failure, with advice if there is any.
  ///
  /// @param why if it begins with an endpoint, that may be asked which port it is
  public static String addTo(String why) {
    return addTo(why, List.of());
  }

  /// @param dialled the endpoints in question, unless the reason begins with one
  static String addTo(String why, List<Endpoint> dialled) {
    return KNOWN.stream()
        .filter(known -> why.contains(known.getKey()))
        .findFirst()
        .map(known -> "%s (%s)".formatted(why, known.getValue()))
        .orElseGet(() -> addAboutPort(why, dialled));
  }

  /// As [#addTo(String)], for commands without `--endpoints`: only advice about a wrong port.
  public static String addAboutPort(String why) {
    return addAboutPort(why, List.of());
  }

  private static String addAboutPort(String why, List<Endpoint> dialled) {
    if (!OTHER_PROTOCOL.matcher(why).find()) {
      return why;
    }
    String advice =
        leadingEndpoint(why).map(List::of).orElse(dialled).stream()
            .flatMap(endpoint -> mistake(endpoint).stream())
            .findFirst()
            .orElse("is this the client port, and does it need http:// or https://?");
    return "%s (%s)".formatted(INTERNALS.matcher(why).replaceFirst(""), advice);
  }

  private static Optional<Endpoint> leadingEndpoint(String why) {
    Matcher leading = LEADING_ENDPOINT.matcher(why);
    try {
      return leading.lookingAt() ? Optional.of(Endpoint.parse(leading.group(1))) : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> mistake(Endpoint endpoint) {
    boolean usesTls = endpoint.tls().isPresent();
    String mistake =
        switch (PortKind.of(endpoint)) {
          case PEER -> "is a peer port: " + USE_CLIENT_PORT;
          case METRICS -> "is a metrics port: " + USE_CLIENT_PORT;
          case ZOOKEEPER -> "is a ZooKeeper port: " + USE_CLIENT_PORT;
          case CLIENT -> usesTls ? "has no TLS: use http://, and no TLS options" : "";
          // A reset can overtake the alert with which a server refuses a certificate.
          case TLS ->
              usesTls
                  ? "has closed the TLS connection: check --cert and --key, and that this is the client port"
                  : "requires TLS: use https://, and --cacert for a private CA";
          case UNKNOWN -> "";
        };
    return mistake.isEmpty()
        ? Optional.empty()
        : Optional.of("%s %s".formatted(new Endpoint(endpoint.host(), endpoint.port()), mistake));
  }
}
