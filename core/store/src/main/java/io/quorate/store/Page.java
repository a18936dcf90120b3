package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.Evictable;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Consecutive changes of a log. Immutable; written by [OpenPage].
///
/// ```
/// page   = first revision (u64), changes
/// change = length of the rest (u32), revision - first revision, sub, flags, key,
///          [revision - create revision, version, lease, value],
///          [revision - replaced revision, sub of the replaced version]
/// ```
///
/// All numbers without a type are varints. Key and value follow their lengths. A deletion has no
/// value, and only some changes replace a version.
final class Page {
  static final int HEAD_BYTES = Long.BYTES;
  static final int DELETION = 1;
  static final int REPLACES = 2;

  /// Longer than what follows, which no change is.
  private static final int LOST = 5;

  /// Shorter keys and values are copied out of the page. Others keep it in memory as long as they
  /// are used.
  private static final int COPIED_MAX = 1024;

  private final Bytes content;

  /// Keeps the cache's weak reference alive while the page is in its segment.
  @Nullable Evictable cached;

  Page(Bytes content) {
    this.content = content;
  }

  Bytes content() {
    return content;
  }

  /// The length of the page that begins with these bytes, as its changes say. Other bytes have
  /// hardly ever the length that this returns.
  static long length(Bytes content) {
    long length = HEAD_BYTES;
    while (length < content.length()) {
      length += Integer.BYTES + (content.word((int) length) >>> Integer.SIZE);
    }
    return length;
  }

  /// Returns the page of a file that begins with this block; nothing if none does, or its rest is
  /// damaged.
  static Optional<Page> beginningWith(Bytes block, long offset, StateFile.Part part)
      throws IOException {
    try {
      long length = length(block);
      if (length > part.length() - offset) {
        return Optional.empty(); // the block is a part of a long page whose beginning is damaged
      }
      Bytes content =
          length > block.length() ? part.file().read(offset, Math.toIntExact(length)) : block;
      return length(content) == content.length()
          ? Optional.of(new Page(content))
          : Optional.empty();
    } catch (DamagedSnapshotException _) {
      return Optional.empty();
    }
  }

  /// What a file has instead of lost changes from this one on. It has no valid length, so it is no
  /// page for [#length]. The [PageIndex] has the same information.
  static Bytes lost(long revision, int sub) {
    return new Encoder().u64(revision).u32(LOST).u32(sub).toBytes();
  }

  static boolean isLost(Bytes content) {
    return content.length() == 2 * Long.BYTES && content.word(Long.BYTES) >>> Integer.SIZE == LOST;
  }

  long firstRevision() {
    return content.word(0);
  }

  /// The position of the first change among those of its revision.
  int firstSub() {
    Cursor cursor = cursor();
    var _ = cursor.end();
    var _ = cursor.varint();
    return (int) cursor.varint();
  }

  /// Returns a change; null if it is not in this page.
  @Nullable LoggedChange find(long revision, int sub) {
    long delta = revision - firstRevision();
    Cursor cursor = new Cursor(HEAD_BYTES);
    while (cursor.position < content.length()) {
      int next = cursor.end();
      if (cursor.varint() == delta && cursor.varint() == sub) {
        return cursor.change(revision, sub);
      }
      cursor.position = next;
    }
    return null;
  }

  List<LoggedChange> changes() {
    List<LoggedChange> changes = new ArrayList<>();
    Cursor cursor = cursor();
    while (cursor.hasNext()) {
      changes.add(cursor.next());
    }
    return changes;
  }

  /// Goes through the changes.
  Cursor cursor() {
    return new Cursor(HEAD_BYTES);
  }

  /// A position in the page.
  final class Cursor {
    private int position;

    private Cursor(int position) {
      this.position = position;
    }

    boolean hasNext() {
      return position < content.length();
    }

    LoggedChange next() {
      int end = end();
      long revision = firstRevision() + varint();
      LoggedChange change = change(revision, (int) varint());
      position = end;
      return change;
    }

    /// Reads the length of a change.
    private int end() {
      int length = (int) (content.word(position) >>> Integer.SIZE);
      position += Integer.BYTES;
      return position + length;
    }

    private long varint() {
      long value = 0;
      int shift = 0;
      byte next;
      do {
        next = content.at(position++);
        value |= (next & 0x7fL) << shift;
        shift += 7;
      } while (next < 0);
      return value;
    }

    private Bytes bytes() {
      int length = (int) varint();
      Bytes bytes = content.slice(position, length);
      position += length;
      return length <= COPIED_MAX ? Bytes.wrap(bytes.toArray()) : bytes;
    }

    private LoggedChange change(long revision, int sub) {
      int flags = content.at(position++);
      Bytes key = bytes();
      KeyValue kv;
      if ((flags & DELETION) != 0) {
        kv = KeyValue.deletion(key, revision);
      } else {
        long createRevision = revision - varint();
        long version = varint();
        long lease = varint();
        kv = new KeyValue(key, bytes(), createRevision, revision, version, lease);
      }
      return (flags & REPLACES) == 0
          ? new LoggedChange(kv, sub, 0, 0)
          : new LoggedChange(kv, sub, revision - varint(), (int) varint());
    }
  }
}
