package io.quorate.workloads.znodes;

import io.quorate.client.Endpoint;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/// The ports of a cluster for ZooKeeper's clients. Only a simulation overrides the default methods.
@FunctionalInterface
public interface ZnodePorts {
  /// @param server named by its endpoint for etcd's clients
  /// @param timeout for the connection and each read
  Socket connect(Endpoint server, Duration timeout) throws IOException;

  /// Delays the messages of a server to its peers for a moment.
  default void slowDown(Endpoint server) {}

  /// Whether clients may only keep their sessions alive, so that the replicas can converge.
  default boolean isRecovering() {
    return false;
  }

  /// Whether a disk has been full, which allows servers to refuse writes.
  default boolean hasDiskBeenFull() {
    return false;
  }

  /// Counts an outcome for the report of the run.
  default void count(String outcome) {}

  /// Reports a broken rule before the workload is judged.
  default void reportViolation(String rule, String explanation) {}
}
