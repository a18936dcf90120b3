package io.quorate.cli;

import io.quorate.client.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;
import javax.net.ssl.HttpsURLConnection;

/// The page `/metrics` of a server.
public record MetricsPage(String text) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String WATCHES = "grpc_service=\"etcdserverpb.Watch\"";

  /// As [#of(Endpoint, Duration)], with enough time for a busy server.
  public static MetricsPage of(Endpoint endpoint) throws IOException {
    return of(endpoint, TIMEOUT);
  }

  /// Fetches the page, over TLS if the endpoint has it.
  ///
  /// @param timeout for connecting, and for each part of the answer
  /// @throws IOException if there is no answer; the message says why
  public static MetricsPage of(Endpoint endpoint, Duration timeout) throws IOException {
    String address = (endpoint.tls().isPresent() ? "" : "http://") + endpoint;
    URLConnection connection = URI.create(address + "/metrics").toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(endpoint.tls().orElseThrow().sockets());
    }
    connection.setConnectTimeout((int) timeout.toMillis());
    connection.setReadTimeout((int) timeout.toMillis());
    try (InputStream in = connection.getInputStream()) {
      return new MetricsPage(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /// The value of a metric, or the sum of its samples if it has labels.
  public OptionalDouble find(String name) {
    return samples(name, "").reduce(Double::sum);
  }

  /// As [#find], for a metric that each Quorate server has.
  public double value(String name) {
    return find(name).orElseThrow(() -> new IllegalStateException("no metric " + name));
  }

  /// The streams of watches that have begun and not ended. Only the metrics tell how many clients
  /// watch keys through a server.
  public long watchStreams() {
    return (long)
        (samples("grpc_server_started_total", WATCHES).sum()
            - samples("grpc_server_handled_total", WATCHES).sum());
  }

  private DoubleStream samples(String name, String label) {
    return text.lines()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .filter(line -> line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
  }
}
