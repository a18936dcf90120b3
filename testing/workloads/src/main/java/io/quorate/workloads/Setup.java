package io.quorate.workloads;

import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// What a workload gets.
///
/// @param name of the workload
/// @param id of the trial, which no other one has
/// @param connections one to each node. They are closed after the workload
/// @param cluster a client that asks any node, which is closed likewise
/// @param folder where histories are written; without one they stay in memory
public record Setup(
    String name,
    String id,
    List<EtcdClient> connections,
    EtcdClient cluster,
    ClientProcess process,
    Clock clock,
    Optional<Path> folder) {
  /// Of the keys of the workload. They are deleted in the end.
  String prefix() {
    return "%s/%s/".formatted(id, name);
  }

  Environment environment() {
    return process.environment();
  }

  /// All nodes, beginning with that of a connection.
  List<Endpoint> nodesFrom(EtcdClient first) {
    List<Endpoint> nodes = new ArrayList<>(connections.stream().map(EtcdClient::endpoint).toList());
    Collections.rotate(nodes, -nodes.indexOf(first.endpoint()));
    return nodes;
  }

  /// Waits until a condition holds, at most for a time.
  void await(Duration atMost, long pollMillis, BooleanSupplier condition) {
    Clock waiting = new Clock(environment());
    try {
      while (!condition.getAsBoolean() && !waiting.hasReached(atMost)) {
        process.pause(pollMillis);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  public HistoryWriter newHistory() {
    return new HistoryWriter(folder.map(in -> in.resolve(name + ".jsonl")), clock);
  }
}
