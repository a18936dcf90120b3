package io.quorate.kv.format;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Conflict;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.tree.TreeAnswer;
import io.quorate.kv.tree.TreeResult;

/// A checksum over the changes and the answer of a command. It depends on nothing else, so replicas
/// with different fingerprints have executed the command differently.
///
/// Of each key and value only the length and both ends are included. The whole bytes are in the
/// command, whose checksum is compared separately; reading them again would cost more than the
/// change itself.
public final class Fingerprint {
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  private long sum;

  /// That of the last command, until it was asked for.
  private long value;

  private boolean hasValue;

  private void add(long number) {
    sum = (sum ^ number) * FACTOR;
    sum ^= sum >>> 32;
  }

  private void add(Bytes bytes) {
    add(bytes.length());
    add(bytes.word(0));
    add(bytes.word(Math.max(0, bytes.length() - Long.BYTES)));
  }

  public void add(KeyValue kv) {
    add(kv.key());
    add(kv.value());
    add(kv.createRevision());
    add(kv.modRevision());
    add(kv.version());
    add(kv.lease());
  }

  private void addAll(Iterable<KeyValue> kvs) {
    kvs.forEach(this::add);
  }

  /// Adds the result of a command, which completes it.
  public void finish(KvResult result) {
    add(result);
    value = sum;
    sum = 0;
    hasValue = true;
  }

  private void add(KvResult result) {
    switch (result) {
      case KvError error -> add(error.name().hashCode());
      case KvResponse.Compact(var revision) -> add(revision);
      case KvResponse.Put put -> {
        add(put.revision());
        put.prevKv().ifPresent(this::add);
      }
      case KvResponse.DeleteRange(var revision, var deleted, var prevKvs) -> {
        add(revision);
        add(deleted);
        addAll(prevKvs);
      }
      case KvResponse.Range(var revision, var kvs, var more, var count) -> {
        add(revision);
        addAll(kvs);
        add(more ? -count : count);
      }
      case KvResponse.Commit(var revision) -> add(revision);
      case KvResponse.Prepare(var revision) -> add(revision);
      case KvResponse.Finish(var revision, var wasPrepared) ->
          add(wasPrepared ? revision : -revision);
      case KvResponse.GrantLease(var revision) -> add(revision);
      case KvResponse.RevokeLease(var revision) -> add(revision);
      case KvResponse.TakeOverLeases(var revision, var takeover) -> {
        add(revision);
        add(takeover);
      }
      case KvResponse.AttachTreeSession(var revision, var attachment) -> {
        add(revision);
        add(attachment);
      }
      case KvResponse.ChangeTree(var revision, var answers) -> {
        add(revision);
        answers.forEach(this::add);
      }
      case KvResponse.DeleteUnusedNodes(var revision) -> add(revision);
      case Conflict.Locked(var holders) -> holders.forEach(this::add);
      case Conflict.Changed(var key, var rangeEnd) -> {
        add(key);
        add(rangeEnd);
      }
      case KvResponse.Txn(var revision, var succeeded, var responses) -> {
        add(succeeded ? revision : -revision);
        responses.forEach(this::add);
      }
    }
  }

  /// The changes tell what has succeeded.
  private void add(TreeAnswer answer) {
    add(answer.zxid());
    for (TreeResult result : answer.results()) {
      add(result instanceof TreeResult.Failed(var error) ? error.code() : 0);
    }
  }

  /// Returns the fingerprint of the last command. If it was returned before, `result` is that of an
  /// earlier command which was repeated, and which has changed nothing this time.
  public long take(KvResult result) {
    if (!hasValue) {
      finish(result);
    }
    hasValue = false;
    return value;
  }
}
