package io.quorate.server.members.change;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.HeldChange;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.cluster.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Says for operators why a group has not adopted the member list yet.
final class GroupDelay {
  private GroupDelay() {}

  /// Such as `keyspace orders waits until n4 has its data`.
  ///
  /// @param members the member list that the group has to adopt
  static String of(Group<?, ?> group, List<Member> members, EventNames names) {
    Engine.Status status = group.status().engine();
    String name = name(group, names);
    Configuration current = status.configuration();
    String learning =
        members.stream()
            .filter(member -> !member.learner())
            .map(member -> new NodeId(member.id()))
            .filter(id -> !current.isVoter(id))
            .map(id -> name(id, names))
            .collect(Collectors.joining(", "));
    if (status.leader().isEmpty() || current.equals(Configuration.UNKNOWN)) {
      return name + " has no leader";
    }
    Optional<HeldChange> held = group.heldChange();
    if (held.isPresent()) {
      return of(group, held.get(), names);
    }
    return learning.isEmpty()
        ? name + " still changes its members"
        : "%s waits until %s has its data".formatted(name, learning);
  }

  static String of(Group<?, ?> group, HeldChange held, EventNames names) {
    return held.describe(name(group, names), id -> name(id, names));
  }

  private static String name(NodeId member, EventNames names) {
    return names.node(member).orElse(Long.toHexString(member.value()));
  }

  static String name(Group<?, ?> group, EventNames names) {
    return names.group(group.number()).orElse("group " + group.number());
  }
}
