package io.quorate.app;

import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Reads the metrics of real servers.
final class Metrics {
  private Metrics() {}

  /// One metric without labels.
  static double metric(ServerProcess node, String name) {
    return samples(node, name + " ").stream()
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no metric " + name));
  }

  /// All samples that begin so, with their values.
  static List<String> samples(ServerProcess node, String beginning) {
    URI page = URI.create("http://%s/metrics".formatted(node.endpoint()));
    try (InputStream text = page.toURL().openStream()) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(beginning))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
