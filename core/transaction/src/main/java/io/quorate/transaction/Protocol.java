package io.quorate.transaction;

/// How a prepared transaction is decided.
public enum Protocol {
  /// By an entry of the replicated decision log, which every member can read.
  DECISION_LOG,

  /// Classic two-phase commit: by a record in the log of the coordinator's node. If that node is
  /// down, prepared keyspaces stay locked until it is back. Only earlier releases begin such
  /// transactions.
  TWO_PHASE
}
