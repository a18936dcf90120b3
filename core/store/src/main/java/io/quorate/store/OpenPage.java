package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// The page that is being written. Earlier contents ([#page]) share its array, which only grows.
final class OpenPage {
  /// The maximum size of the numbers of a change.
  private static final int NUMBERS_BYTES_MAX = Integer.BYTES + 1 + 9 * Encoder.MAX_VARINT_BYTES;

  private byte[] bytes;
  private final int size;
  private final long firstRevision;
  private final int firstSub;
  private int length;

  private OpenPage(byte[] bytes, int size, long firstRevision, int firstSub) {
    this.bytes = bytes;
    this.size = Math.max(size, bytes.length);
    this.firstRevision = firstRevision;
    this.firstSub = firstSub;
    number(0, Page.HEAD_BYTES, firstRevision);
    this.length = Page.HEAD_BYTES;
  }

  /// Begins a page.
  ///
  /// @param size of the page, unless the first change needs more
  static OpenPage with(int size, LoggedChange first) {
    int needed = Page.HEAD_BYTES + bytesMax(first.kv());
    return new OpenPage(
        new byte[Math.max(size, needed)], size, first.kv().modRevision(), first.sub());
  }

  /// The same with an array that is replaced as the page fills, for a keyspace that may stay idle.
  static OpenPage growing(int size, LoggedChange first) {
    return new OpenPage(
        new byte[Page.HEAD_BYTES + bytesMax(first.kv())],
        size,
        first.kv().modRevision(),
        first.sub());
  }

  /// A page with these changes, in any order.
  static Page of(List<LoggedChange> changes) {
    List<LoggedChange> sorted = new ArrayList<>(changes);
    sorted.sort(
        Comparator.comparingLong((LoggedChange change) -> change.kv().modRevision())
            .thenComparingInt(LoggedChange::sub));
    if (sorted.isEmpty()) {
      return new Page(Bytes.wrap(new byte[Page.HEAD_BYTES]));
    }
    int size = Page.HEAD_BYTES;
    for (LoggedChange change : sorted) {
      size += bytesMax(change.kv());
    }
    OpenPage page = with(size, sorted.getFirst());
    sorted.forEach(page::append);
    return page.page();
  }

  private static int bytesMax(KeyValue kv) {
    return NUMBERS_BYTES_MAX + kv.key().length() + kv.value().length();
  }

  long firstRevision() {
    return firstRevision;
  }

  int firstSub() {
    return firstSub;
  }

  int length() {
    return length;
  }

  boolean hasRoomFor(KeyValue kv) {
    return size - length >= bytesMax(kv);
  }

  /// What was written until now.
  Page page() {
    return new Page(Bytes.wrap(bytes, 0, length));
  }

  /// Appends a change, for which there must be room.
  void append(LoggedChange change) {
    KeyValue kv = change.kv();
    int needed = length + bytesMax(kv);
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.min(size, 2 * needed));
    }
    long revision = kv.modRevision();
    boolean replaces = change.replacedRevision() > 0;
    int start = length;
    length += Integer.BYTES;
    varint(revision - firstRevision);
    varint(change.sub());
    bytes[length++] =
        (byte) ((kv.isDeletion() ? Page.DELETION : 0) | (replaces ? Page.REPLACES : 0));
    bytes(kv.key());
    if (!kv.isDeletion()) {
      varint(revision - kv.createRevision());
      varint(kv.version());
      varint(kv.lease());
      bytes(kv.value());
    }
    if (replaces) {
      varint(revision - change.replacedRevision());
      varint(change.replacedSub());
    }
    number(start, Integer.BYTES, length - start - Integer.BYTES);
  }

  /// Writes a number of fixed size, the highest byte first.
  private void number(int at, int size, long value) {
    for (int i = 0; i < size; i++) {
      bytes[at + i] = (byte) (value >>> (Byte.SIZE * (size - 1 - i)));
    }
  }

  private void varint(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  private void bytes(Bytes value) {
    varint(value.length());
    value.copyRange(0, value.length(), bytes, length);
    length += value.length();
  }
}
