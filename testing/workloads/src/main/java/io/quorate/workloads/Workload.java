package io.quorate.workloads;

import io.quorate.client.EtcdClient;
import java.util.random.RandomGenerator;

/// One way of using a cluster, with a promise that its answers must keep.
///
/// Several threads call [#client], one for each client.
public interface Workload extends AutoCloseable {
  /// A client of the workload.
  @FunctionalInterface
  interface Client extends AutoCloseable {
    /// Sends one request, or a few that belong together, and waits for the answers.
    ///
    /// @return whether the cluster has answered; otherwise the client rests for a moment
    boolean step() throws InterruptedException;

    @Override
    default void close() {}
  }

  /// The name for `--workloads`.
  String name();

  /// What must hold, in a few words.
  String promise();

  /// How many clients run. The nodes get them in turn.
  default int clients(int nodes) {
    return nodes;
  }

  /// The longest pause between the steps of a client, at least 2.
  default int pauseMillisMax(int usual) {
    return usual;
  }

  /// A new client.
  ///
  /// @param connection a connection to one node, which the caller closes
  Client client(EtcdClient connection, RandomGenerator random);

  /// How many requests have succeeded.
  long answers();

  /// Judges the answers. Called when all clients have ended.
  Judgement judge();

  /// Frees what the workload uses.
  @Override
  void close();
}
