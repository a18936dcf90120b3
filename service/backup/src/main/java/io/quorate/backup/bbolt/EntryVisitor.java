package io.quorate.backup.bbolt;

import io.quorate.bytes.Bytes;
import java.io.IOException;

/// Receives the entries of a bucket in the order of their keys. It may keep them.
@FunctionalInterface
public interface EntryVisitor {
  void visit(Bytes key, Bytes value) throws IOException;
}
