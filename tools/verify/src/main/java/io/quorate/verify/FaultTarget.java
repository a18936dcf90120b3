package io.quorate.verify;

import io.quorate.client.Endpoint;
import io.quorate.client.NodeStatus;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.workloads.ClientProcess;
import io.quorate.workloads.Cluster;
import io.quorate.workloads.ClusterFaults;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The cluster that faults happen to.
///
/// @param protocol what the servers speak
/// @param machines lets their disks and clocks fail
/// @param builds the commands that start servers: one, or an earlier one and the present one
/// @param treePorts where clients of ZooKeeper's protocol reach each server
record FaultTarget(
    LocalCluster cluster,
    Protocol protocol,
    RandomGenerator random,
    MachineFaults.Machines machines,
    List<List<String>> builds,
    Map<Endpoint, Endpoint> treePorts)
    implements Cluster<ServerProcess> {
  static final String TREE_FLAG = "--zookeeper-listen";

  static String treeFlag(Endpoint port) {
    return "%s=%s".formatted(TREE_FLAG, port);
  }

  void start() {
    cluster.nodes().forEach(ServerProcess::start);
    awaitReady();
  }

  /// Waits until all nodes serve.
  ///
  /// @throws CheckFailedException if one has ended or is not ready in time
  void awaitReady() {
    for (ServerProcess node : cluster.nodes()) {
      try {
        var _ =
            LocalCluster.await(
                node.name() + " to be ready, or to end",
                () -> Optional.of(node).filter(each -> !each.isAlive() || protocol.isReady(each)));
      } catch (CheckFailedException e) {
        throw new CheckFailedException(e.summary() + "; its log ends with", node.lastLogLines());
      }
      if (!node.isAlive()) {
        throw new CheckFailedException(
            "%s has ended with exit code %d; its log ends with"
                .formatted(node.name(), node.exitCode()),
            node.lastLogLines());
      }
    }
  }

  /// Prepares an empty node with the address and the build of a former one.
  ServerProcess replacementFor(ServerProcess node) {
    ServerProcess empty =
        Optional.ofNullable(treePorts.get(node.endpoint()))
            .map(port -> cluster.replacementFor(node, treeFlag(port)))
            .orElseGet(() -> cluster.replacementFor(node));
    return cluster.withCommand(empty, node.command());
  }

  /// The nodes that another build than the present one has started.
  List<ServerProcess> earlierNodes() {
    return cluster.nodes().stream()
        .filter(node -> !node.command().equals(builds.getLast()))
        .toList();
  }

  ClusterFaults<ServerProcess> faults() {
    return new ClusterFaults<>(this, random);
  }

  ServerProcess anyNode() {
    return faults().anyNode();
  }

  /// One node, or all of them.
  List<ServerProcess> oneOrAll() {
    return random.nextBoolean() ? cluster.nodes() : List.of(anyNode());
  }

  static String names(List<ServerProcess> nodes) {
    return nodes.size() == 1 ? nodes.getFirst().name() : "each node";
  }

  /// Waits until all nodes have all data, so that one of them may lose its own.
  void awaitCopies() {
    long newest =
        cluster.nodes().stream().mapToLong(node -> status(node).revision()).max().orElse(0);
    cluster.nodes().forEach(node -> awaitCopy(node, newest));
  }

  private static void awaitCopy(ServerProcess node, long revision) {
    var _ =
        LocalCluster.await(
            "all data at " + node.name(),
            () ->
                LocalCluster.status(node)
                    .filter(status -> !status.learner() && status.revision() >= revision));
  }

  static NodeStatus status(ServerProcess node) {
    return LocalCluster.await("an answer of " + node.name(), () -> LocalCluster.status(node));
  }

  // ---- Cluster

  @Override
  public List<ServerProcess> nodes() {
    return cluster.nodes();
  }

  @Override
  public String name(ServerProcess node) {
    return node.name();
  }

  @Override
  public boolean leads(ServerProcess node) {
    return protocol.leads(node);
  }

  @Override
  public void start(ServerProcess node) {
    node.start();
  }

  @Override
  public void stop(ServerProcess node) {
    node.stop();
  }

  @Override
  public void kill(ServerProcess node) {
    node.kill();
  }

  @Override
  public void cut(ServerProcess from, ServerProcess to) {
    cluster.network().link(from, to).cut();
  }

  @Override
  public void heal() {
    cluster.network().heal();
  }

  @Override
  public String damage(ServerProcess node) {
    return MemberFaults.damageAFile(node.dataFolder(), random);
  }

  @Override
  public Endpoint endpoint(ServerProcess node) {
    return node.endpoint();
  }

  @Override
  public ClientProcess clientProcess() {
    return ClientProcess.SYSTEM;
  }
}
