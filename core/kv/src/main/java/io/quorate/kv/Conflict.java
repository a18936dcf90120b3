package io.quorate.kv;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import java.util.List;
import org.apiguardian.api.API;

/// Other transactions prevented a valid command, which has changed nothing.
@API(status = STABLE)
public sealed interface Conflict extends KvResult {
  /// Prepared transactions hold locks on the command's keys. It can be retried when they have
  /// finished.
  ///
  /// @param holders the ids of these transactions, in order
  record Locked(List<Bytes> holders) implements Conflict {
    public Locked {
      holders = List.copyOf(holders);
    }
  }

  /// The transaction's read set has changed. The transaction has to start again.
  record Changed(Bytes key, Bytes rangeEnd) implements Conflict {}
}
