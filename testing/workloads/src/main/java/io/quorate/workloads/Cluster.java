package io.quorate.workloads;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.time.Duration;
import java.util.List;

/// Servers that faults can happen to: real processes, or simulated ones in virtual time.
///
/// @param <N> a node, which keeps its address and its disk when its process ends
public interface Cluster<N> {
  List<N> nodes();

  String name(N node);

  /// Whether the node considers itself the leader of the default keyspace.
  boolean leads(N node);

  /// Starts a node that does not run, and does not wait until it serves.
  void start(N node);

  /// Ends a node's process in an orderly way.
  void stop(N node);

  /// Ends a node's process at once. What it has written stays.
  void kill(N node);

  /// Loses all messages from one node to another, until [#heal]. Clients still reach both.
  void cut(N from, N to);

  /// Ends all faults of the network.
  void heal();

  /// Damages a random file of a node that does not run.
  ///
  /// @return what has happened, as the words that follow the node's name
  String damage(N node);

  Endpoint endpoint(N node);

  /// Where clients run. Only its threads may wait for answers.
  ClientProcess clientProcess();

  /// A new client that uses only these nodes.
  default EtcdClient client(List<N> nodes, Duration timeout) {
    return clientProcess()
        .environment()
        .client(nodes.stream().map(this::endpoint).toList(), timeout);
  }
}
