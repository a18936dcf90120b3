package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import java.util.List;
import java.util.Optional;

/// A member can read all values when a change has made it the only voter. Clients may never read
/// the damaged one, and a later change may bring back a member that has it. Likewise, one of two
/// voters can read all values when the leader begins to remove others that run.
public final class LastCopyIsKept implements Observer.OnRun {
  public static final String NAME = "LastCopyIsKept";
  private static final Rule RULE = new Rule(NAME);

  public LastCopyIsKept() {}

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    Configuration former = before.engine().configuration();
    Configuration present = after.engine().configuration();
    if (present.isSoleVoter(member.id())
        && !former.isSoleVoter(member.id())
        && member.machine().disk().hasDamagedValues()) {
      member.machine().pace().afterWakeUp(() -> requireReadable(member)); // not on its thread
    }
    if (after.engine().leads()
        && before.engine().leads()
        && present.voters().size() == 2
        && former.voters().containsAll(present.voters())
        && former.voters().size() > 2
        && follow(member, former)) {
      List<Member> pair =
          member.group().members().stream()
              .filter(each -> present.voters().contains(each.id()))
              .toList();
      if (pair.stream().allMatch(each -> each.machine().disk().hasDamagedValues())) {
        member.machine().pace().afterWakeUp(() -> requireOneReadable(pair));
      }
    }
  }

  private static boolean follow(Member leader, Configuration former) {
    return leader.group().members().stream()
        .filter(each -> former.isVoter(each.id()))
        .allMatch(
            each -> each.status().flatMap(Engine.Status::leader).equals(Optional.of(leader.id())));
  }

  private static void requireOneReadable(List<Member> pair) {
    RULE.require(
        pair.stream().anyMatch(LastCopyIsKept::isReadable),
        "nodes %s and %s become the only voters, and both have damaged values",
        pair.getFirst().id(),
        pair.getLast().id());
  }

  private static boolean isReadable(Member member) {
    return member.replica().map(KvReplica::isReadable).orElse(true);
  }

  private static void requireReadable(Member member) {
    RULE.require(
        isReadable(member),
        "node %s has become the only voter, and has damaged values",
        member.id());
  }
}
