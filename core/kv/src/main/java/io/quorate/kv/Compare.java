package io.quorate.kv;

import io.quorate.bytes.Bytes;

/// A condition of a txn on one key or on every key of a range.
///
/// @param rangeEnd empty: the key alone; a single zero byte: all keys from `key` on; otherwise the
///   exclusive end
public record Compare(Bytes key, Bytes rangeEnd, Relation relation, Operand operand) {

  /// A condition on one key.
  public Compare(Bytes key, Relation relation, Operand operand) {
    this(key, Bytes.EMPTY, relation, operand);
  }

  /// How the key's property must relate to the operand.
  public enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL,
    /// A number that the API does not define. Like etcd, the store treats such a condition as true.
    UNRECOGNIZED;

    boolean holds(int comparison) {
      return switch (this) {
        case EQUAL -> comparison == 0;
        case GREATER -> comparison > 0;
        case LESS -> comparison < 0;
        case NOT_EQUAL -> comparison != 0;
        case UNRECOGNIZED -> true;
      };
    }
  }

  /// The compared property of the key, and the value it is compared with.
  ///
  /// A client that names a property without an operand means zero or the empty value.
  public sealed interface Operand {
    record Version(long version) implements Operand {}

    record CreateRevision(long revision) implements Operand {}

    record ModRevision(long revision) implements Operand {}

    record Value(Bytes value) implements Operand {}

    record Lease(long lease) implements Operand {}

    /// A property that the API does not define. Like etcd, the store treats it as equal to any
    /// operand.
    enum Unrecognized implements Operand {
      UNRECOGNIZED
    }
  }

  public boolean holdsFor(KeyValue kv) {
    return relation.holds(
        switch (operand) {
          case Operand.Version(long version) -> Long.compare(kv.version(), version);
          case Operand.CreateRevision(long revision) -> Long.compare(kv.createRevision(), revision);
          case Operand.ModRevision(long revision) -> Long.compare(kv.modRevision(), revision);
          case Operand.Value(Bytes value) -> kv.value().compareTo(value);
          case Operand.Lease(long lease) -> Long.compare(kv.lease(), lease);
          case Operand.Unrecognized _ -> 0;
        });
  }

  public boolean needsValue() {
    return operand instanceof Operand.Value;
  }

  /// Whether the condition holds for a key that does not exist. All its numbers are zero. A missing
  /// value has no relation to any other; it is not even different.
  public boolean holdsForNothing() {
    return !(operand instanceof Operand.Value) && holdsFor(KeyValue.deletion(key, 0));
  }
}
