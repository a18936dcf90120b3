package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.RangeSize;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The present keys of a store or a view of one, as a tree reads them.
public interface TreeSource {
  /// The present version of a key without its value; null if the key does not exist.
  @Nullable KeyValue find(Bytes key);

  /// Visits the present versions of the keys from `from` to `end`, exclusive, without their values,
  /// until the visitor returns false.
  void visit(Bytes from, Bytes end, Predicate<KeyValue> visitor);

  /// Measures the present keys from `from` to `end`, exclusive, in logarithmic time.
  RangeSize size(Bytes from, Bytes end);

  /// Whether a key and its value can be read without waiting for a disk.
  boolean isInMemory(Bytes key);

  /// Reads the value of an existing key.
  ///
  /// @throws io.quorate.kv.LostValueException if it is lost on all members
  Bytes value(Bytes key);
}
