package io.quorate.server.members.placement;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.MemberDriver.Goal;
import io.quorate.runtime.MemberSteps;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.store.FileHealth;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The members that leave a keyspace, do not answer, and may have the only copy of values that this
/// replica lacks. They hold a move: the damaged files stay while such a member is in the group, a
/// new replica cannot fetch damaged files, and a voter normally leaves only when its successor has
/// the state.
public final class AwaitedLeavers {
  private AwaitedLeavers() {}

  public static List<NodeId> of(Keyspace keyspace) {
    if (!keyspace.entry().placement().isMoving()) {
      return List.of();
    }
    FileHealth health = keyspace.fileHealth();
    return health.missingKeys().isEmpty()
        ? List.of()
        : keyspace.entry().placement().leaving().stream()
            .filter(health.awaitedMembers()::contains)
            .toList();
  }

  /// The same goal, but the member leaves before its successor has the state.
  public static Goal removingFirst(NodeId member, Goal goal) {
    return new Goal() {
      @Override
      public Configuration wantedFor(Configuration current) {
        Configuration wanted = goal.wantedFor(current);
        return current.isMember(member) && !wanted.isMember(member)
            ? MemberSteps.without(current, member).orElse(wanted)
            : wanted;
      }

      @Override
      public void readAgain(Consumer<Optional<Goal>> reply) {
        goal.readAgain(latest -> reply.accept(latest.map(it -> removingFirst(member, it))));
      }
    };
  }
}
