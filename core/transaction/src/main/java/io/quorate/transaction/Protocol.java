package io.quorate.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// How a prepared transaction is decided.
@API(status = STABLE)
public enum Protocol {
  /// By an entry of the replicated decision log, which every member can read.
  DECISION_LOG,

  /// Classic two-phase commit: by a record in the log of the coordinator's node. If that node is
  /// down, prepared keyspaces stay locked until it is back. Only earlier releases begin such
  /// transactions.
  TWO_PHASE
}
