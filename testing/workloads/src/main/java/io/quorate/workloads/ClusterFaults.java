package io.quorate.workloads;

import java.util.List;
import java.util.random.RandomGenerator;

/// The faults that are the same for real and for simulated servers.
public record ClusterFaults<N>(Cluster<N> cluster, RandomGenerator random) {
  /// The leader in half of the cases: most happens there.
  public N anyNode() {
    N some = anyOf(cluster.nodes());
    return random.nextBoolean()
        ? cluster.nodes().stream().filter(cluster::leads).findFirst().orElse(some)
        : some;
  }

  /// One node is killed, and starts again.
  public Happening kill() {
    N node = anyNode();
    cluster.kill(node);
    return new Happening("%s is killed".formatted(cluster.name(node)), () -> cluster.start(node));
  }

  /// All nodes are killed at once.
  public Happening restart() {
    List<N> nodes = cluster.nodes();
    nodes.forEach(cluster::kill);
    return new Happening("all nodes are killed", false, () -> nodes.forEach(cluster::start));
  }

  /// One node is cut off from the others.
  public Happening partition() {
    N node = anyNode();
    others(node).forEach(other -> cutBothWays(node, other));
    return new Happening("%s is cut off".formatted(cluster.name(node)), cluster::heal);
  }

  /// Two nodes do not reach each other, but both reach the third.
  public Happening bridge() {
    N node = anyNode();
    N other = anyOf(others(node));
    cutBothWays(node, other);
    return new Happening(
        "%s and %s do not reach each other".formatted(cluster.name(node), cluster.name(other)),
        cluster::heal);
  }

  /// One node still receives, but nobody hears it, or the other way round.
  public Happening oneWay() {
    N node = anyNode();
    if (random.nextBoolean()) {
      others(node).forEach(other -> cluster.cut(node, other));
      return new Happening("nobody hears %s".formatted(cluster.name(node)), cluster::heal);
    }
    others(node).forEach(other -> cluster.cut(other, node));
    return new Happening("%s hears nobody".formatted(cluster.name(node)), cluster::heal);
  }

  private void cutBothWays(N one, N other) {
    cluster.cut(one, other);
    cluster.cut(other, one);
  }

  private List<N> others(N node) {
    return cluster.nodes().stream().filter(other -> !other.equals(node)).toList();
  }

  private N anyOf(List<N> nodes) {
    return nodes.get(random.nextInt(nodes.size()));
  }
}
