package io.quorate.simulator.commit;

/// The behavior of a participant's resource, for example of a database.
public enum ResourceKind {
  /// Has no log of its own: after a crash, work is redone or undone from the participant's log.
  LOG_BASED,
  /// Keeps prepared work by itself and follows the decision.
  DATABASE,
  /// The first commit fails because its connection is dead. As long as the old session lives, the
  /// resource denies that the work exists.
  DEAD_SESSION,
  /// The first commit fails with an unspecific error; the work is still prepared.
  BACKEND_KILLED,
  /// Reports that it was only read, and keeps the work prepared.
  READ_ONLY_LEAK,
  /// The first commit succeeds, but its answer is lost.
  REPLY_LOST,
  /// Loses prepared work.
  FAILOVER,
  /// Cannot do the work, and must not be asked to undo it.
  FORBIDS_ABORT
}
