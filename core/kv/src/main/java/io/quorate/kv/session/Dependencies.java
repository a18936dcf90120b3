package io.quorate.kv.session;

import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import java.util.Iterator;
import java.util.List;

/// What the reads of a session may depend on: the answers to its requests in one store.
///
/// A value depends on no later write than its own, so a read of one key counts with the revision in
/// which that key was last modified. Usually that is much older than the state that has answered,
/// and all replicas have it. If the key does not exist, or the answer covers several keys, each
/// write up to the revision of the answer may have led to it.
///
/// @param read the highest revision that an answer depends on
/// @param written the session's own writes
public record Dependencies(long read, LatestWrites written) {
  /// The dependencies of a new session.
  public static final Dependencies NONE = new Dependencies(0, LatestWrites.NONE);

  /// @throws IllegalArgumentException if the revision is negative
  public Dependencies {
    if (read < 0) {
      throw new IllegalArgumentException("the revision %d is negative".formatted(read));
    }
  }

  /// The dependencies after another answer.
  ///
  /// @param answer to this request
  public Dependencies after(KvOperation request, KvResponse answer) {
    return after(request, (KvResponse.OfOperation) answer, answer.revision());
  }

  /// @param revision of the whole answer, since nested ones have none
  private Dependencies after(KvOperation request, KvResponse.OfOperation answer, long revision) {
    return switch (request) {
      case KvOperation.Range range ->
          withRead(revisionOf(range, (KvResponse.Range) answer, revision));
      case Command.Put put -> {
        Dependencies next = new Dependencies(read, written.with(put.key(), revision));
        boolean tellsOldVersion = put.prevKv() || put.ignoreValue() || put.ignoreLease();
        yield tellsOldVersion ? next.withRead(revision) : next;
      }
      // The answer tells whether the keys existed.
      case Command.DeleteRange delete ->
          new Dependencies(read, written.with(delete, revision)).withRead(revision);
      case Command.Txn txn -> after(txn, (KvResponse.Txn) answer, revision);
      case KvOperation.Empty _ -> this;
    };
  }

  private Dependencies after(Command.Txn txn, KvResponse.Txn answer, long revision) {
    Dependencies next = txn.compares().isEmpty() ? this : withRead(revision);
    List<KvOperation> executed = answer.succeeded() ? txn.success() : txn.failure();
    Iterator<KvResponse.OfOperation> answers = answer.responses().iterator();
    for (KvOperation op : executed) {
      next = next.after(op, answers.next(), revision);
    }
    return next;
  }

  private Dependencies withRead(long revision) {
    return revision > read ? new Dependencies(revision, written) : this;
  }

  private static long revisionOf(KvOperation.Range range, KvResponse.Range answer, long revision) {
    return range.rangeEnd().isEmpty() && !answer.kvs().isEmpty()
        ? answer.kvs().getFirst().modRevision()
        : revision;
  }
}
