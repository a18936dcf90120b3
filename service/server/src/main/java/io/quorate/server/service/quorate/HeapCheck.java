package io.quorate.server.service.quorate;

import io.grpc.Status;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.TaggedSettings;
import io.quorate.server.keyspace.hosting.ReplicaMemory;
import io.quorate.server.members.facts.MemberPoll;
import java.util.List;
import java.util.function.Predicate;

/// Refuses a new keyspace for which too few members have the heap. A member that does not answer is
/// not known to lack it.
record HeapCheck(ClusterState state, MemberPoll poll) {
  void ifFits(String name, TaggedSettings settings, OpenCall reply, Runnable then) {
    Catalogue catalogue = state.catalogue();
    if (catalogue.furtherEntries().size() < ReplicaMemory.ALWAYS
        || catalogue.byName().containsKey(name)) {
      then.run();
      return;
    }
    int replicas =
        KeyspaceEntry.Policy.of(name) == KeyspaceEntry.Policy.TENANT
            ? settings.replicas().orElse(state.placementSettings().defaultReplicas())
            : 0;
    poll.ask(report -> {
      List<String> full = obstacles(state, replicas, report::isUp, report::isHeapFull);
      if (full.isEmpty()) {
        then.run();
      } else {
        reply.fail(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "quorate: the heap of %s is too small for a further keyspace; raise QUORATE_MEMORY there, or drop a keyspace"
                    .formatted(String.join(", ", full))));
      }
    });
  }

  /// The names of the members with a full heap, unless the others are enough.
  ///
  /// @param replicas 0 for one on every member
  static List<String> obstacles(
      ClusterState state, int replicas, Predicate<NodeId> isUp, Predicate<NodeId> isFull) {
    Predicate<Member> canFound =
        each -> !each.learner() && !state.isDraining(each.id()) && isUp.test(new NodeId(each.id()));
    List<Member> holders =
        replicas == 0 ? state.members() : state.members().stream().filter(canFound).toList();
    List<String> full =
        holders.stream()
            .filter(each -> isFull.test(new NodeId(each.id())))
            .map(Member::name)
            .sorted()
            .toList();
    return replicas > 0 && holders.size() - full.size() >= replicas ? List.of() : full;
  }
}
