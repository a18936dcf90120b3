package io.quorate.wal;

/// Where a durable record is, for [Wal#read].
///
/// @param length of the record with its header
/// @param chain the checksum of the record before it, which its own covers. So no other record is
///   valid there
public record RecordLocation(long segment, int offset, int length, int chain) {
  /// For a record of which only the segment is known. It cannot be read.
  public static RecordLocation somewhereIn(long segment) {
    return new RecordLocation(segment, 0, 0, 0);
  }
}
