package io.quorate.protocol.repair;

import io.quorate.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// One turn through the other members with one question, and what they have said.
final class Poll {
  /// The members that were not asked yet.
  final ArrayDeque<NodeId> left;

  final Set<NodeId> silent = new TreeSet<>();

  /// Those that have answered, but may still get the part with their log, or read it again.
  final Set<NodeId> undecided = new TreeSet<>();

  /// A member that cannot send parts, but its whole state.
  Optional<NodeId> withSnapshotsOnly = Optional.empty();

  Optional<NodeId> mostAdvanced = Optional.empty();
  long appliedIndexMax;

  Poll(Collection<NodeId> members) {
    this.left = new ArrayDeque<>(members);
  }

  void hasApplied(NodeId member, long index) {
    if (index > appliedIndexMax) {
      appliedIndexMax = index;
      mostAdvanced = Optional.of(member);
    }
  }

  boolean haveAllGivenUp() {
    return silent.isEmpty() && undecided.isEmpty();
  }
}
