package io.quorate.runtime.recovery;

import io.quorate.bytes.Parcel;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.Disk;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Position;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.Wal;
import java.util.HashMap;
import java.util.Map;

/// Tells a start which entries belong to replicas that were dropped or released later. Their
/// snapshots are deleted, so the start would hold all of these entries until it reaches that
/// record, and they may exceed the heap.
///
/// Finding out takes another pass over the log. So it happens only when groups without a snapshot
/// have many entries.
final class FormerEntries {
  private final Disk disk;

  /// For each group, the last record that ends a replica.
  private final Map<Long, Position> ends = new HashMap<>();

  private long bytesLeft;

  /// @param heldBytesMax so many bytes of such groups may be held
  FormerEntries(Disk disk, long heldBytesMax) {
    this.disk = disk;
    this.bytesLeft = heldBytesMax;
  }

  /// To be called for the records of groups without a snapshot, in their order.
  boolean contains(RecordLocation location, LogRecord record) {
    long entries = RecordCodec.entryCount(record);
    if (entries > 0 && bytesLeft >= 0) {
      bytesLeft -= location.length() + entries * SnapshotOptions.ENTRY_OVERHEAD;
      if (bytesLeft < 0) {
        Wal.salvage(disk, this::findEnd);
      }
    }
    Position end = ends.get(record.group());
    return entries > 0 && end != null && position(location).compareTo(end) < 0;
  }

  /// The records of a torn batch have no location, and do not count.
  private void findEnd(RecordLocation location, int type, long group, Parcel content) {
    if (location.length() > 0) {
      NodeRecord record = RecordCodec.decode(new LogRecord(type, group, content));
      if (record instanceof NodeRecord.GroupDropped
          || (record instanceof NodeRecord.GroupReleased release && !release.hasReturned())) {
        ends.put(group, position(location));
      }
    }
  }

  private static Position position(RecordLocation location) {
    return new Position(location.segment(), location.offset());
  }
}
