package io.quorate.simulator.invariant;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// When a node first learns that a value is chosen, a quorum has it on disk. This quorum is one of
/// the members that decide about the slot, which the last configuration before it names. All nodes
/// learn the same value for a slot.
///
/// A disk that is lost later counts with its former content.
final class ChosenByQuorum implements Observer.OnRun {
  private static final Rule RULE = Rule.of(ChosenByQuorum.class);

  private final Map<Long, Value> chosen = new HashMap<>();
  private final List<Member> members = new ArrayList<>();

  /// The configuration that decides about the next slot.
  private Optional<Configuration> responsible = Optional.empty();

  /// The highest epoch of any chosen value. Later values of lower epochs are void.
  private long highestEpoch;

  @Override
  public void onStart(Member member) {
    if (!members.contains(member)) {
      members.add(member);
    }
    if (responsible.isEmpty()) {
      responsible = Optional.of(member.group().founders());
    }
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    long from = Math.max(before.engine().commitIndex(), after.engine().baseIndex()) + 1;
    for (long slot = from; slot <= after.engine().commitIndex(); slot++) {
      long each = slot;
      Value value =
          member
              .submitted()
              .acceptances()
              .at(slot)
              .map(Accepted::value)
              .orElseThrow(() ->
                  RULE.broken(
                      "node %s considers slot %d chosen, but has no value"
                          .formatted(member.id(), each)));
      Value other = chosen.putIfAbsent(slot, value);
      RULE.require(
          other == null || other.equals(value),
          "node %s learned %s for slot %d, but %s was chosen",
          member.id(),
          value,
          slot,
          other);
      if (other == null) {
        requireQuorum(member, slot, value);
        follow(value);
      }
    }
  }

  private void requireQuorum(Member member, long slot, Value value) {
    List<NodeId> holders =
        members.stream()
            .filter(each -> each.durable().acceptances().holds(slot, value))
            .map(Member::id)
            .toList();
    RULE.require(
        member.group().isQuorum(responsible.orElseThrow(), holders::contains),
        "node %s considers %s chosen in slot %d, but only %s have it on disk",
        member.id(),
        value,
        slot,
        holders);
  }

  private void follow(Value value) {
    if (value.epoch() >= highestEpoch
        && value.content() instanceof Content.Membership(_, var next)) {
      responsible = Optional.of(next);
    }
    highestEpoch = Math.max(highestEpoch, value.epoch());
  }
}
