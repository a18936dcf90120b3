package io.quorate.server.keyspace.status;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Status of this server's replica of one group.
///
/// @param keyspace name of the keyspace that the group stores; empty for internal groups
public record GroupHealth(long group, Optional<String> keyspace, ReplicaStatus status) {
  /// How many groups a message names.
  private static final int NAMED_MAX = 5;

  /// The groups that have a problem, in words; at most some of them.
  public static Optional<String> names(List<GroupHealth> groups, Predicate<GroupHealth> problem) {
    List<String> names =
        groups.stream()
            .filter(problem)
            .map(health -> GroupNames.withNumber(health.group(), health.keyspace()))
            .toList();
    String some = names.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
    int others = names.size() - NAMED_MAX;
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(others > 0 ? "%s and %d more".formatted(some, others) : some);
  }

  /// Whether this server counts for the group's quorum.
  public boolean votes() {
    Engine.Status engine = status.engine();
    return engine.configuration().isVoter(engine.self());
  }

  /// Whether this server has applied what was committed when it started, the members included.
  /// Until then it cannot acknowledge new commands: it may still fetch a snapshot.
  public boolean hasCaughtUp() {
    Engine.Status engine = status.engine();
    return engine.configurationIndex() <= engine.commitIndex()
        && !engine.configuration().isJoint()
        && hasJoined();
  }

  /// As [#hasCaughtUp], but also while the members of the group change.
  public boolean hasJoined() {
    return status.engine().leads() || status.currentAt() > status.hostedAt();
  }
}
