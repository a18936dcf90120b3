package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// How a transaction over several keyspaces is decided.
@API(status = STABLE)
public enum Protocol {
  /// By an entry of the replicated decision log. If the coordinator is lost, other members end the
  /// transaction.
  REGISTER,

  /// Classic two-phase commit: by a record in the log of the coordinator's node. If that node is
  /// down, prepared keyspaces stay locked until it is back. Only servers of earlier releases begin
  /// such transactions; newer ones use the decision log for all.
  TWO_PHASE;

  /// The name to use for [#REGISTER], except in a `switch`.
  public static final Protocol DECISION_LOG = REGISTER;

  static Protocol of(io.quorate.api.transaction.Protocol message) {
    return message == io.quorate.api.transaction.Protocol.TWO_PHASE ? TWO_PHASE : REGISTER;
  }
}
