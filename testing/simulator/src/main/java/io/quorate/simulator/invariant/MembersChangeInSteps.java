package io.quorate.simulator.invariant;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.Entry;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.List;
import java.util.stream.Stream;

/// A Raft leader appends a configuration only when the previous one is committed, and all quorums
/// of the two intersect (thesis §4.1, §4.3).
final class MembersChangeInSteps implements Observer.OnRun {
  private static final Rule ONE_AT_A_TIME = new Rule("OneMemberChangeAtATime");
  private static final Rule QUORUMS_INTERSECT = new Rule("SuccessiveQuorumsIntersect");

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    if (!before.engine().leads() || before.engine().epoch() != after.engine().epoch()) {
      return;
    }
    Configuration previous = before.engine().configuration();
    long previousIndex = before.engine().configurationIndex();
    long first = Math.max(before.engine().lastIndex(), member.submitted().base().index()) + 1;
    for (long index = first; index <= after.engine().configurationIndex(); index++) {
      Entry entry = member.submitted().entry(index);
      if (entry.content() instanceof Content.Membership(_, var next)) {
        ONE_AT_A_TIME.require(
            previousIndex <= after.engine().commitIndex(),
            "node %s appends %s before the configuration at %d is committed",
            member.id(),
            next,
            previousIndex);
        QUORUMS_INTERSECT.require(
            intersect(previous, next), "node %s replaces %s by %s", member.id(), previous, next);
        previous = next;
        previousIndex = index;
      }
    }
  }

  /// Majorities of two sets intersect if the sets differ in one node at most.
  private static boolean intersect(Configuration one, Configuration other) {
    return voterSets(one).anyMatch(a -> voterSets(other).anyMatch(b -> difference(a, b) <= 1));
  }

  private static Stream<List<NodeId>> voterSets(Configuration configuration) {
    return Stream.of(configuration.voters(), configuration.outgoing())
        .filter(voters -> !voters.isEmpty());
  }

  private static long difference(List<NodeId> one, List<NodeId> other) {
    return one.size() + other.size() - 2 * one.stream().filter(other::contains).count();
  }
}
