package io.quorate.cli;

import io.quorate.client.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// What listens at an endpoint where a gRPC connection has failed. The failure itself does not
/// tell: most ports just close a connection in a foreign protocol.
enum PortKind {
  /// A client port without TLS.
  CLIENT,
  PEER,
  METRICS,
  ZOOKEEPER,
  /// Any port with TLS.
  TLS,
  UNKNOWN;

  private static final int TIMEOUT_MILLIS = 1000;
  private static final int ANSWER_BYTES = 12;

  /// Sends a few read-only requests without credentials. etcd's ports answer them in the same way.
  static PortKind of(Endpoint endpoint) {
    String version = get(endpoint, "/version");
    if (version.startsWith("HTTP/")) {
      boolean hasMetrics = isOk(get(endpoint, "/metrics"));
      if (isOk(version)) {
        return hasMetrics ? CLIENT : PEER;
      } else if (hasMetrics) {
        return METRICS;
      }
    } else if (answer(endpoint, "srvr").matches("(?s)(Zookeeper |srvr |This ZooK).*")) {
      return ZOOKEEPER; // its version, or that the command is off, or that it has no quorum
    }
    return speaksTls(endpoint) ? TLS : UNKNOWN;
  }

  private static boolean isOk(String statusLine) {
    return statusLine.endsWith(" 200");
  }

  private static String get(Endpoint endpoint, String path) {
    return answer(endpoint, "GET %s HTTP/1.0\r\n\r\n".formatted(path));
  }

  /// The first bytes of the answer; empty if there is none.
  private static String answer(Endpoint endpoint, String request) {
    try (Socket socket = new Socket()) {
      connect(socket, endpoint);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(
          socket.getInputStream().readNBytes(ANSWER_BYTES), StandardCharsets.US_ASCII);
    } catch (IOException _) {
      return "";
    }
  }

  /// A certificate that is not trusted is a sign of TLS, too.
  private static boolean speaksTls(Endpoint endpoint) {
    try (SSLSocket socket = (SSLSocket) SSLSocketFactory.getDefault().createSocket()) {
      connect(socket, endpoint);
      socket.startHandshake();
      return true;
    } catch (IOException e) {
      return e.getCause() instanceof CertificateException;
    }
  }

  private static void connect(Socket socket, Endpoint endpoint) throws IOException {
    socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
  }
}
