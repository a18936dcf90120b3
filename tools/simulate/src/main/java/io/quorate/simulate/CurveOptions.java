package io.quorate.simulate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of the commands that compare several settings and can draw the results.
final class CurveOptions {
  @Option(
      names = "--engine",
      paramLabel = "NAME",
      description = "Replication protocol: raft or multi-paxos (default: ${DEFAULT-VALUE}).")
  private String engine = "raft";

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed (default: ${DEFAULT-VALUE}).")
  private long seed = 1;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Draw the results into this SVG file.")
  private @Nullable Path svg;

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  String engine() {
    return engine;
  }

  long seed() {
    return seed;
  }

  boolean json() {
    return json;
  }

  /// @param picture is called only with `--svg`
  void draw(Supplier<String> picture) throws IOException {
    if (svg != null) {
      Files.writeString(svg, picture.get());
    }
  }
}
