package io.quorate.kv.execute;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.range.PresentKeys;
import io.quorate.kv.tree.TreeStore;
import java.util.Objects;

/// The part of a `KvStore` that a tree uses.
public final class KeysOfTree extends PresentKeys implements TreeStore {
  private final KeyTree keys;
  private final Leases leases;
  private final PreparedTransactions preparedTransactions;
  private final Revisions revisions;
  private final KvWriter writer;

  public KeysOfTree(
      KeyTree keys,
      Leases leases,
      PreparedTransactions preparedTransactions,
      Revisions revisions,
      KvWriter writer) {
    super(keys, writer::values);
    this.keys = keys;
    this.leases = leases;
    this.preparedTransactions = preparedTransactions;
    this.revisions = revisions;
    this.writer = writer;
  }

  @Override
  public long nextRevision() {
    return revisions.next();
  }

  @Override
  public long lastRevision() {
    return revisions.last();
  }

  @Override
  public void finishRevision() {
    revisions.finishOne();
  }

  @Override
  public boolean isEmpty() {
    return keys.count(Bytes.EMPTY, Bytes.EMPTY) == 0 && preparedTransactions.isEmpty();
  }

  @Override
  public boolean hasQuotas() {
    return writer.hasQuotas();
  }

  @Override
  public boolean grantLease(long id, long ttlSeconds) {
    return leases.grant(id, ttlSeconds);
  }

  @Override
  public void put(Bytes key, Bytes value, long lease) {
    var _ = writer.put(new Command.Put(key, value, lease, false, false, false));
  }

  @Override
  public void putWithVersion(Bytes key, Bytes value, long version) {
    long created = Objects.requireNonNull(find(key)).createRevision();
    writer.restore(new KeyValue(key, value, created, revisions.next(), version, 0));
  }

  @Override
  public void delete(Bytes key) {
    var _ = writer.delete(new Command.DeleteRange(key));
  }

  @Override
  public void delete(Bytes from, Bytes end) {
    var _ = writer.delete(new Command.DeleteRange(from, end, false));
  }
}
