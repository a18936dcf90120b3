package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Event;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.leadership.StepEffects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a step sends and writes. A promise is durable before any message speaks in its ballot.
final class PaxosEffects extends StepEffects<Ballot> {
  private final Slots slots;
  private final Learner learner;
  private Optional<MultiPaxosRecord.LogStarted> restart = Optional.empty();

  PaxosEffects(Slots slots, Learner learner, Ballot durable) {
    super(durable);
    this.slots = slots;
    this.learner = learner;
  }

  /// The highest ballot that this node has promised.
  Ballot promised() {
    return state();
  }

  void promise(Ballot ballot) {
    changeState(ballot);
  }

  boolean promiseIsDurable() {
    return isStateDurable();
  }

  /// The log has started anew after this snapshot.
  void restart(SnapshotHead head, boolean discardsRest) {
    restart = Optional.of(new MultiPaxosRecord.LogStarted(head, discardsRest));
  }

  @Override
  protected Optional<SnapshotHead> restarted() {
    return restart.map(MultiPaxosRecord.LogStarted::after);
  }

  @Override
  protected boolean hasUnwritten() {
    return restart.isPresent() || slots.hasUnwritten() || learner.mustWrite();
  }

  @Override
  protected MultiPaxosWrite write(Optional<Ballot> changed, long number) {
    boolean isBarrier = changed.isEmpty() && !hasUnwritten();
    MultiPaxosWrite write = new MultiPaxosWrite(isBarrier ? List.of() : records(changed, number));
    restart = Optional.empty();
    return write;
  }

  /// Accepted values stand before the record that says they are chosen. Values that were accepted
  /// under a new configuration stand after the record that says it is chosen. Otherwise they would
  /// be taken for values that the previous members have accepted.
  private List<MultiPaxosRecord> records(Optional<Ballot> changed, long number) {
    List<MultiPaxosRecord> records = new ArrayList<>();
    changed.map(MultiPaxosRecord.Promised::new).ifPresent(records::add);
    restart.ifPresent(records::add);
    List<Accepted> accepted = slots.write(number);
    for (MultiPaxosRecord.Chosen chosen : learner.write()) {
      int end = 0;
      while (end < accepted.size() && accepted.get(end).slot() <= chosen.slot()) {
        end++;
      }
      addAccepted(records, accepted.subList(0, end));
      accepted = accepted.subList(end, accepted.size());
      records.add(chosen);
    }
    addAccepted(records, accepted);
    return records;
  }

  private static void addAccepted(List<MultiPaxosRecord> records, List<Accepted> accepted) {
    if (!accepted.isEmpty()) {
      records.add(new MultiPaxosRecord.AcceptedValues(accepted));
    }
  }

  @Override
  protected Optional<Event.Committed> committed() {
    if (!learner.hasUnreported()) {
      return Optional.empty();
    }
    long first = learner.reported() + 1;
    return Optional.of(new Event.Committed(first, learner.report()));
  }
}
