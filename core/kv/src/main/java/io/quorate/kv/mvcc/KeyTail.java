package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The bytes of a long [NodeKey] after its head. They are in the heap until a page with the key is
/// durable, and are then read from that page, a part at a time.
///
/// All copies of a node share its tails. The bytes never change, so any thread may read them while
/// a [Checkpoint] moves them.
final class KeyTail {
  /// The memory of a tail that is in a file.
  static final int MEMORY = 96;

  /// Longer arrays would each take whole regions of the heap.
  private static final int CHUNK_BYTES = 128 << 10;

  sealed interface Content {}

  /// @param chunkBytes the length of each chunk but the last
  private record InHeap(List<Bytes> chunks, int chunkBytes) implements Content {}

  /// A page stores only what a key does not share with the key before it.
  ///
  /// @param from the position in the tail at which the key's own bytes begin; negative if they
  ///   begin in the head
  /// @param position of these bytes in the page
  /// @param before has the bytes before `from`; null if there are none
  record InPage(
      NodeFile file, long offset, int pageLength, int from, int position, @Nullable InPage before)
      implements Content {}

  /// @param order as in [Comparable]
  private record Difference(int position, int order) {}

  private final int length;
  private volatile Content content;

  private KeyTail(int length, Content content) {
    this.length = length;
    this.content = content;
  }

  /// The tail of a long key, without a copy.
  static KeyTail of(Bytes key) {
    int length = key.length() - NodeKey.HEAD_BYTES;
    return new KeyTail(
        length, new InHeap(List.of(key.slice(NodeKey.HEAD_BYTES, length)), Integer.MAX_VALUE));
  }

  static KeyTail copyOf(Bytes key) {
    List<Bytes> chunks = new ArrayList<>();
    for (int at = NodeKey.HEAD_BYTES; at < key.length(); at += CHUNK_BYTES) {
      chunks.add(Bytes.wrap(key.slice(at, Math.min(CHUNK_BYTES, key.length() - at)).toArray()));
    }
    return new KeyTail(key.length() - NodeKey.HEAD_BYTES, new InHeap(chunks, CHUNK_BYTES));
  }

  static KeyTail stored(int length, InPage place) {
    return new KeyTail(length, place);
  }

  int length() {
    return length;
  }

  boolean isInMemory() {
    return content instanceof InHeap;
  }

  /// The memory that is free once the tail is in a file.
  long unwrittenMemory() {
    return isInMemory() ? length : 0;
  }

  /// A page with this tail is durable.
  void movedTo(InPage place) {
    content = place;
  }

  /// The first bytes, at the same place.
  KeyTail prefix(int prefixLength) {
    Content shared = content;
    if (shared instanceof InHeap(var chunks, var chunkBytes)) {
      List<Bytes> needed = chunks.subList(0, Math.ceilDiv(prefixLength, chunkBytes));
      shared = new InHeap(List.copyOf(needed), chunkBytes);
    }
    return new KeyTail(prefixLength, shared);
  }

  /// At least one byte from a position on. May wait for a disk.
  Bytes partAt(int position) {
    int end = length;
    Bytes part;
    switch (content) {
      case InHeap(var chunks, var chunkBytes) ->
          part = after(chunks.get(position / chunkBytes), position % chunkBytes);
      case InPage last -> {
        InPage own = last;
        for (; position < own.from; own = Objects.requireNonNull(own.before)) {
          end = Math.min(end, own.from);
        }
        part = own.file.read(own.offset, own.pageLength, own.position + position - own.from);
      }
    }
    return part.slice(0, Math.min(part.length(), end - position));
  }

  /// As [Bytes#compareTo]. May wait for a disk.
  int compare(KeyTail other) {
    return difference(other).order;
  }

  /// May wait for a disk.
  int commonPrefixLength(KeyTail other) {
    return difference(other).position;
  }

  private Difference difference(KeyTail other) {
    int end = Math.min(length, other.length);
    Bytes own = Bytes.EMPTY;
    Bytes others = Bytes.EMPTY;
    for (int at = 0; at < end; ) {
      own = own.isEmpty() ? partAt(at) : own;
      others = others.isEmpty() ? other.partAt(at) : others;
      int common = own.commonPrefixLength(others);
      at += common;
      own = after(own, common);
      others = after(others, common);
      if (!own.isEmpty() && !others.isEmpty()) {
        return new Difference(at, Byte.compareUnsigned(own.at(0), others.at(0)));
      }
    }
    return new Difference(end, length - other.length);
  }

  private static Bytes after(Bytes bytes, int count) {
    return bytes.slice(count, bytes.length() - count);
  }
}
