package io.quorate.kv.execute;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import io.quorate.kv.format.Fingerprint;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.plan.TxnPlan;
import io.quorate.kv.range.TxnReads;
import io.quorate.kv.tree.Tree;
import java.util.List;
import java.util.function.Consumer;

/// Executes operations as part of the current command. Each change goes to the keys, the log and
/// the fingerprint. In a long command, changed pages are written between two changes.
public final class KvWriter implements TxnPlan.Target {
  private final KeyTree keys;
  private final ChangeLog log;
  private final Revisions revisions;
  private final Fingerprint fingerprint;
  private final CheckedValues checked;

  private TxnReads reads = new TxnReads(true);

  private boolean hasTree;

  /// The number of quotas of nodes.
  private int quotas;

  /// Whether the current command has begun to change something.
  private boolean isChanging;

  private boolean mayWait;

  public KvWriter(KeyTree keys, ChangeLog log, Revisions revisions, Fingerprint fingerprint) {
    this.keys = keys;
    this.log = log;
    this.revisions = revisions;
    this.fingerprint = fingerprint;
    this.checked = new CheckedValues(log);
    this.hasTree = keys.living(Tree.MARKER) != null;
    this.quotas = keys.count(Tree.QUOTAS, Tree.END_OF_QUOTAS);
    keys.beforeHugeKey(this::awaitTurn);
  }

  /// Begins a command.
  ///
  /// @param isLong whether it runs on another thread than the node's, so that it may wait
  public void begin(boolean isLong) {
    mayWait = isLong;
    reads = new TxnReads(true);
    isChanging = false;
  }

  /// The command has made its changes, or has failed.
  public void end() {
    mayWait = false;
    checked.release();
    log.endTurn();
  }

  /// Commands that need old values check this before they change anything. Otherwise a damaged file
  /// would stop the node in the middle of a command, and again after each start.
  boolean isReadable(Version version) {
    return checked.check(version, mayWait);
  }

  /// Where the current command reads old values.
  ChangeLog.View values() {
    return checked.view();
  }

  private void awaitTurn() {
    if (mayWait) {
      log.awaitTurn();
    }
  }

  private void makeRoom() {
    if (mayWait) {
      log.makeRoom(keys, false);
    }
  }

  public boolean isChanging() {
    return isChanging;
  }

  /// As [Tree#exists], without a search for each command.
  public boolean hasTree() {
    return hasTree;
  }

  /// Whether any key begins with [Tree#QUOTAS].
  public boolean hasQuotas() {
    return quotas > 0;
  }

  @Override
  public RangeResult range(KvOperation.Range range) {
    long views = keys.views();
    RangeResult result =
        reads.range(keys, values(), revisions.last(), revisions.compacted(), range);
    if (mayWait && keys.views() > views && revisions.allChanges() > 0) {
      log.makeRoom(keys, true);
    }
    return result;
  }

  /// A put that keeps the old value finds the key missing only in a txn that etcd's check of
  /// duplicate keys should refuse but does not. etcd panics there; this store uses an empty value.
  @Override
  public KvResponse.Put put(Command.Put put) {
    isChanging = true;
    Bytes value = put.value();
    long lease = put.lease();
    if (put.ignoreValue() || put.ignoreLease()) {
      Version old = keys.living(put.key());
      if (old != null) {
        value = put.ignoreValue() ? values().read(old).value() : value;
        lease = put.ignoreLease() ? old.lease() : lease;
      }
    }
    List<KeyValue> previous = put.prevKv() ? living(put.key(), Bytes.EMPTY) : List.of();
    append(
        put.key(),
        keys.put(put.key(), value.length(), lease, revisions.next(), revisions.sub()),
        value);
    makeRoom();
    return new KvResponse.Put(revisions.next(), previous);
  }

  @Override
  public KvResponse.DeleteRange delete(Command.DeleteRange delete) {
    isChanging = true;
    int before = revisions.sub();
    List<KeyValue> previous = delete.prevKv() ? living(delete.key(), delete.rangeEnd()) : List.of();
    Consumer<Version> deleted = made -> append(made.key(), made, Bytes.EMPTY);
    if (!KeyRange.isSingle(delete.rangeEnd())) {
      Bytes end = KeyRange.end(delete.rangeEnd());
      for (Bytes from = delete.key(); from != null; makeRoom()) {
        from = keys.deleteSome(from, end, revisions.next(), revisions.sub(), deleted);
      }
    } else if (keys.living(delete.key()) != null) {
      deleted.accept(keys.delete(delete.key(), revisions.next(), revisions.sub()));
      makeRoom();
    }
    return new KvResponse.DeleteRange(revisions.last(), revisions.sub() - before, previous);
  }

  /// Adds a key with the revisions and the version that it had in another store.
  void restore(KeyValue kv) {
    isChanging = true;
    revisions.advanceTo(kv.modRevision());
    append(kv.key(), keys.restore(kv, revisions.sub()), kv.value());
    if (kv.version() > 1 && kv.key().startsWith(Tree.QUOTAS)) {
      quotas++; // it arrives without its first version
    }
    makeRoom();
  }

  /// Makes a change at the revision that it had in another store.
  void repeat(KeyValue change) {
    revisions.advanceTo(change.modRevision());
    write(
        List.of(
            change.isDeletion()
                ? new Command.DeleteRange(change.key())
                : new Command.Put(
                    change.key(), change.value(), change.lease(), false, false, false)));
  }

  private void append(Bytes key, Version made, Bytes value) {
    KeyValue kv =
        made.isDeletion()
            ? KeyValue.deletion(key, made.revision())
            : new KeyValue(
                key, value, made.createRevision(), made.revision(), made.version(), made.lease());
    log.append(LoggedChange.of(kv, made.sub(), made.replaced()));
    fingerprint.add(kv);
    revisions.changed();
    if (kv.key().equals(Tree.MARKER)) {
      hasTree = !kv.isDeletion();
    } else if (kv.key().startsWith(Tree.QUOTAS)) {
      quotas += kv.isDeletion() ? -1 : kv.version() == 1 ? 1 : 0;
    }
  }

  /// The present versions of some keys, for the answer.
  private List<KeyValue> living(Bytes key, Bytes end) {
    return range(new KvOperation.Range(key, end)) instanceof KvResponse.Range found
        ? found.kvs()
        : List.of();
  }

  /// Makes the changes of some operations, without an answer.
  void write(List<? extends KvOperation> ops) {
    for (KvOperation op : ops) {
      switch (op) {
        case Command.Put put -> put(put.withoutPrevKv());
        case Command.DeleteRange delete ->
            delete(new Command.DeleteRange(delete.key(), delete.rangeEnd(), false));
        case KvOperation.Range _, Command.Txn _, KvOperation.Empty _ -> {}
      }
    }
  }
}
