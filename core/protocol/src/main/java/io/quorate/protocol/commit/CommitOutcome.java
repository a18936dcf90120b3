package io.quorate.protocol.commit;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// How a transaction ends.
@API(status = STABLE)
public enum CommitOutcome {
  COMMITTED,
  ABORTED;

  @Override
  public String toString() {
    return this == COMMITTED ? "commit" : "abort";
  }
}
