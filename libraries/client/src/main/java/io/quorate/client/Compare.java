package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.Compare.CompareResult;
import io.quorate.api.etcd.Compare.CompareTarget;
import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import org.apiguardian.api.API;

/// A condition of a [Txn]: it compares a key, as it is when the transaction is executed, with what
/// is given here.
@API(status = STABLE)
public final class Compare {
  /// How the key's part is related to the given one. Values are ordered as unsigned bytes.
  public enum Relation {
    EQUAL(CompareResult.EQUAL),
    NOT_EQUAL(CompareResult.NOT_EQUAL),
    LESS(CompareResult.LESS),
    GREATER(CompareResult.GREATER);

    private final CompareResult message;

    Relation(CompareResult message) {
      this.message = message;
    }
  }

  private final io.quorate.api.etcd.Compare message;

  private Compare(io.quorate.api.etcd.Compare.Builder message) {
    this.message = message.build();
  }

  io.quorate.api.etcd.Compare message() {
    return message;
  }

  private static io.quorate.api.etcd.Compare.Builder compare(
      Bytes key, CompareTarget target, Relation relation) {
    return io.quorate.api.etcd.Compare.newBuilder()
        .setKey(ProtoBytes.of(key))
        .setTarget(target)
        .setResult(relation.message);
  }

  /// Holds if the key exists.
  public static Compare exists(Bytes key) {
    return createRevision(key, Relation.GREATER, 0);
  }

  /// Holds if the key does not exist.
  public static Compare missing(Bytes key) {
    return createRevision(key, Relation.EQUAL, 0);
  }

  /// Compares the value. Never holds if the key does not exist.
  public static Compare value(Bytes key, Relation relation, Bytes value) {
    return new Compare(compare(key, CompareTarget.VALUE, relation).setValue(ProtoBytes.of(value)));
  }

  /// Compares [KeyValue#modRevision]; 0 if the key does not exist. If it is equal to one that was
  /// read, nobody has changed the key since.
  public static Compare modRevision(Bytes key, Relation relation, long revision) {
    return new Compare(compare(key, CompareTarget.MOD, relation).setModRevision(revision));
  }

  /// Compares [KeyValue#createRevision]; 0 if the key does not exist.
  public static Compare createRevision(Bytes key, Relation relation, long revision) {
    return new Compare(compare(key, CompareTarget.CREATE, relation).setCreateRevision(revision));
  }

  /// Compares [KeyValue#version]; 0 if the key does not exist.
  public static Compare version(Bytes key, Relation relation, long version) {
    return new Compare(compare(key, CompareTarget.VERSION, relation).setVersion(version));
  }

  /// Compares [KeyValue#lease]; 0 if the key has none or does not exist.
  public static Compare lease(Bytes key, Relation relation, long lease) {
    return new Compare(compare(key, CompareTarget.LEASE, relation).setLease(lease));
  }
}
