package io.quorate.simulator.commit.quorum;

import io.quorate.protocol.commit.LogRecord;

/// The state of a participant that is in doubt.
///
/// @param lastElected the coordinator that it obeys; it refuses all with lower numbers
/// @param lastAttempt the coordinator that has pre-committed or pre-aborted it last
public record QuorumRecord(ParticipantState state, Election lastElected, Election lastAttempt)
    implements LogRecord {
  static QuorumRecord voted(Election owner) {
    return new QuorumRecord(ParticipantState.WAITING, owner, Election.NONE);
  }

  QuorumRecord elect(Election next) {
    return new QuorumRecord(state, next, lastAttempt);
  }

  QuorumRecord attempt(ParticipantState next, Election by) {
    return new QuorumRecord(next, by, by);
  }

  @Override
  public String toString() {
    return "%s elected=%s attempt=%s".formatted(state, lastElected, lastAttempt);
  }
}
