package io.quorate.protocol.raft;

import io.quorate.protocol.Event;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.leadership.StepEffects;
import java.util.List;
import java.util.Optional;

/// What a step sends and writes. Term and vote are durable before any message speaks in that term.
final class RaftEffects extends StepEffects<HardState> {
  private final RaftLog log;
  private Optional<SnapshotHead> restart = Optional.empty();

  RaftEffects(RaftLog log, HardState durable) {
    super(durable);
    this.log = log;
  }

  HardState hardState() {
    return state();
  }

  void change(HardState next) {
    changeState(next);
  }

  boolean hardStateIsDurable() {
    return isStateDurable();
  }

  /// The log has started anew after this snapshot.
  void restart(SnapshotHead head) {
    restart = Optional.of(head);
  }

  @Override
  protected Optional<SnapshotHead> restarted() {
    return restart;
  }

  @Override
  protected boolean hasUnwritten() {
    return restart.isPresent() || log.hasUnwritten();
  }

  @Override
  protected RaftWrite write(Optional<HardState> changed, long number) {
    List<Entry> entries = log.hasUnwritten() ? log.write(number) : List.of();
    RaftWrite write = new RaftWrite(changed, restart, entries);
    restart = Optional.empty();
    return write;
  }

  @Override
  protected Optional<Event.Committed> committed() {
    return log.hasUnreported()
        ? Optional.of(new Event.Committed(log.firstUnreported(), log.report()))
        : Optional.empty();
  }
}
