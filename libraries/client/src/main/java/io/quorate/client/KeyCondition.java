package io.quorate.client;

import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import java.util.function.Function;

/// Writes a key only if nobody has changed it since a certain revision.
///
/// @param modRevision the revision of the key's last put; 0 if it must not exist
record KeyCondition(Bytes key, long modRevision) {
  /// The key keeps its lease.
  Txn put(Bytes value) {
    return ifUnchanged(
        Op.put(ProtoBytes.put(key, value, 0).toBuilder().setIgnoreLease(modRevision != 0).build()));
  }

  Txn delete() {
    return ifUnchanged(Op.delete(key));
  }

  private Txn ifUnchanged(Op write) {
    return Txn.when(Compare.modRevision(key, Compare.Relation.EQUAL, modRevision)).then(write);
  }

  /// @param result reads the result if the key was as expected
  static <T> Outcome<T> outcome(Outcome<TxnResult> ended, Function<TxnResult, T> result) {
    return ended.then(txn ->
        txn.succeeded()
            ? new Outcome.Done<>(result.apply(txn))
            : new Outcome.Failed<>(new Failure("ABORTED", "the key has changed in the meantime")));
  }
}
