package io.quorate.simulator.world;

import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.Value;
import java.util.Optional;
import java.util.TreeMap;

/// What a Multi-Paxos node has promised and accepted, according to its log records. Slots that a
/// snapshot covers stay here until the node restarts.
public final class AcceptorState {
  private final TreeMap<Long, Accepted> slots = new TreeMap<>();
  private Ballot promised = Ballot.NONE;

  AcceptorState() {}

  AcceptorState copy() {
    AcceptorState copy = new AcceptorState();
    copy.slots.putAll(slots);
    copy.promised = promised;
    return copy;
  }

  void add(MultiPaxosRecord fact) {
    switch (fact) {
      case MultiPaxosRecord.Promised(var ballot) -> promised = ballot;
      case MultiPaxosRecord.AcceptedValues(var values) ->
          values.forEach(each -> slots.put(each.slot(), each));
      case MultiPaxosRecord.Chosen(var slot, _, var voids) -> {
        if (voids) {
          slots.tailMap(slot, false).clear();
        }
      }
      case MultiPaxosRecord.LogStarted(_, var voids) -> {
        if (voids) {
          slots.clear();
        }
      }
    }
  }

  public Ballot promised() {
    return promised;
  }

  /// The accepted value of a slot, if there is one.
  public Optional<Accepted> at(long slot) {
    return Optional.ofNullable(slots.get(slot));
  }

  public boolean holds(long slot, Value value) {
    return at(slot).filter(accepted -> accepted.value().equals(value)).isPresent();
  }

  /// The last slot with an accepted value, or 0.
  public long last() {
    return slots.isEmpty() ? 0 : slots.lastKey();
  }
}
