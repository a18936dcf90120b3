package io.quorate.bench.compare;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A server of a comparison, and how it is started.
///
/// @param isQuorate false for etcd
record Contender(ComparedServer side, boolean isQuorate, List<String> command, List<String> flags) {
  /// Quorate's launcher gets this value of `QUORATE_MEMORY`. An empty one means no budget.
  Contender withMemory(String budget) {
    if (!isQuorate) {
      return this;
    }
    List<String> withBudget =
        Stream.concat(Stream.of("env", "QUORATE_MEMORY=" + budget), command.stream()).toList();
    return new Contender(side, true, withBudget, flags);
  }

  /// @param folder an empty directory for this cluster
  MeasuredCluster cluster(Path folder, int size) {
    return new MeasuredCluster(side, folder, size, command, flags);
  }
}
