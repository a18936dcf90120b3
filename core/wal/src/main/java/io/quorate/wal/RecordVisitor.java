package io.quorate.wal;

import io.quorate.bytes.Parcel;

/// Receives the records of a log in the order in which they were appended.
public interface RecordVisitor {
  /// Called once per record.
  void visit(RecordLocation location, int type, long group, Parcel content);
}
