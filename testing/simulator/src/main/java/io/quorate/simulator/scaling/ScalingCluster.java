package io.quorate.simulator.scaling;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.simulator.event.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// The nodes of a [Deployment] in virtual time, with production settings.
final class ScalingCluster {
  /// The time limit for all groups to elect their planned leaders, which takes several election
  /// timeouts.
  private static final Duration ELECTION_TIME_MAX = Duration.ofSeconds(60);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /// Keeps the logs in memory short. No follower is ever that far behind.
  private static final SnapshotOptions SNAPSHOTS =
      SnapshotOptions.DEFAULT.withEveryCommands(10_000).withKeptCommands(10_000);

  private static final int REQUESTS_MAX = 1 << 17;

  private final EventQueue queue = new EventQueue();
  private final List<ScalingNode> hosts = new ArrayList<>();
  private final List<List<Member>> groups = new ArrayList<>();

  ScalingCluster(Deployment deployment) {
    NodeOptions options =
        NodeOptions.DEFAULT
            .withEngine(EngineKind.of(deployment.engine()))
            .withSnapshots(SNAPSHOTS)
            .withRequestsMax(REQUESTS_MAX, 64 << 20);
    SplittableRandom random = new SplittableRandom(deployment.seed());
    for (int id = 1; id <= deployment.nodes(); id++) {
      hosts.add(
          new ScalingNode(
              new NodeId(id), options, deployment.costs(), queue, this::host, random.split()));
    }
    for (int group = 0; group < deployment.groups(); group++) {
      List<Member> members = new ArrayList<>();
      for (NodeId id : deployment.members(group)) {
        members.add(host(id).host(group, deployment.members(group)));
      }
      groups.add(members);
    }
    hosts.forEach(ScalingNode::connect);
  }

  private ScalingNode host(NodeId id) {
    return hosts.get(Math.toIntExact(id.value()) - 1);
  }

  int groups() {
    return groups.size();
  }

  List<Member> members(int group) {
    return groups.get(group);
  }

  Optional<Member> leader(int group) {
    for (Member member : groups.get(group)) {
      if (member.leads()) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  long now() {
    return queue.now();
  }

  void advance(Duration time) {
    queue.runUntil(queue.now() + time.toNanos());
  }

  /// The resources that all nodes have used.
  ResourceUsage usage() {
    return hosts.stream().map(ScalingNode::usage).reduce(ResourceUsage.NONE, ResourceUsage::plus);
  }

  /// Makes the first member of every group its leader, so that all nodes lead the same number of
  /// groups.
  void electPlannedLeaders() {
    for (long end = now() + ELECTION_TIME_MAX.toNanos();
        !hasPlannedLeaders();
        advance(CHECK_INTERVAL)) {
      if (now() >= end) {
        throw new IllegalStateException(
            "not all groups have their leader after " + ELECTION_TIME_MAX);
      }
      for (int group = 0; group < groups(); group++) {
        Member first = members(group).getFirst();
        leader(group)
            .filter(leader -> !leader.equals(first))
            .ifPresent(leader -> leader.transferLeadershipTo(first.host().id()));
      }
    }
  }

  private boolean hasPlannedLeaders() {
    return groups.stream().allMatch(members -> members.getFirst().leads());
  }
}
