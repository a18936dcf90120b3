package io.quorate.transaction;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.kv.Conflict;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.runtime.Outcome;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apiguardian.api.API;

/// The result of a transaction for its client.
@API(status = STABLE)
public sealed interface TransactionResult {
  /// The transaction is committed. Each keyspace has applied its part, or will.
  ///
  /// @param id empty if the transaction was committed in one phase
  /// @param revisions of the keyspaces that are known to have applied their part
  record Committed(Optional<TransactionId> id, SortedMap<String, Long> revisions)
      implements TransactionResult {
    public Committed {
      revisions = Collections.unmodifiableSortedMap(new TreeMap<>(revisions));
    }
  }

  /// Nothing of the transaction was applied, or will be.
  record Aborted(AbortReason reason) implements TransactionResult {}

  /// No answer came in time. The transaction may be committed, or aborted, or still be decided.
  record Unknown(Optional<TransactionId> id) implements TransactionResult {}

  /// Why a transaction was aborted.
  sealed interface AbortReason {
    /// Another transaction has changed or locked a key. A new attempt, with new reads, may succeed.
    record Conflicting(String keyspace, Conflict conflict) implements AbortReason {}

    /// Something could not be reached, or took too long. A new attempt may succeed.
    record Unavailable(String what) implements AbortReason {
      static Unavailable keyspace(Participant keyspace, Outcome.Reason reason) {
        return new Unavailable("keyspace %s: %s".formatted(keyspace.name(), reason));
      }

      /// The keyspace that was read is gone, and another one has its name.
      static Unavailable recreated(String keyspace) {
        return new Unavailable(
            "keyspace %s was dropped and created again since it was read".formatted(keyspace));
      }

      /// The keyspace has other data than when it was read.
      static Unavailable restored(String keyspace) {
        return new Unavailable(
            "keyspace %s was restored, or has lost its data, since it was read"
                .formatted(keyspace));
      }
    }

    /// The keyspace will always refuse this.
    record Refused(String keyspace, KvError error) implements AbortReason {}

    /// The request is not valid, whatever the state of the cluster.
    record InvalidRequest(String what) implements AbortReason {}

    /// @param refusal a keyspace's answer, which is no success
    @API(status = INTERNAL)
    static AbortReason of(Participant keyspace, KvResult refusal) {
      return switch (refusal) {
        case Conflict conflict -> new Conflicting(keyspace.name(), conflict);
        case KvError error -> new Refused(keyspace.name(), error);
        case KvResponse response -> throw new IllegalArgumentException("no refusal: " + response);
      };
    }
  }
}
