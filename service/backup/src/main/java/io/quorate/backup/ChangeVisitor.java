package io.quorate.backup;

import io.quorate.kv.KeyValue;
import java.io.IOException;

/// Receives the changes of a backup.
@FunctionalInterface
public interface ChangeVisitor {
  /// @param change a new version of a key, or its [deletion][KeyValue#isDeletion]. May be kept; its
  ///   key and its value share an array
  /// @param sub the place of this change among those of its revision, from 0
  void visit(KeyValue change, int sub) throws IOException;
}
