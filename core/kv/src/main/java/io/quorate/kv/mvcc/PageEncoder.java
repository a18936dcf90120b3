package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.mvcc.KeyTail.InPage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Encodes one of the [NodePages] at a time. Long keys are not copied into its buffer: they go from
/// where they are to the file, a part at a time.
final class PageEncoder {
  /// A tail, and its place in a page that was appended.
  record MovedTail(KeyTail tail, InPage place) {}

  /// A long key whose bytes from `shared` on belong at a position of the buffer.
  private record Gap(int position, NodeKey key, int shared) {
    int length() {
      return key.length() - shared;
    }
  }

  private final Encoder out = new Encoder();
  private final List<Gap> gaps = new ArrayList<>();
  private NodeKey last = NodeKey.EMPTY;

  /// Begins another page.
  void clear() {
    out.clear();
    gaps.clear();
    last = NodeKey.EMPTY;
  }

  /// For what is between the keys.
  Encoder out() {
    return out;
  }

  /// Writes what a key does not share with the last one, as in [KeyPages].
  void next(NodeKey key) {
    int shared = key.commonPrefixLength(last);
    out.varint(shared);
    write(key, shared);
  }

  /// Writes a key with its length.
  void whole(NodeKey key) {
    write(key, 0);
  }

  private void write(NodeKey key, int shared) {
    out.varint(key.length() - shared);
    if (key.tail() == null) {
      out.raw(key.partAt(shared));
    } else {
      gaps.add(new Gap(Math.toIntExact(out.size()), key, shared));
    }
    last = key;
  }

  /// The length of the page.
  int length() {
    long length = out.size();
    for (Gap gap : gaps) {
      length += gap.length();
    }
    return Math.toIntExact(length);
  }

  /// @return the offset of the page
  <E extends Exception> long appendTo(Checkpoint.Output<E> output) throws E {
    if (gaps.isEmpty()) {
      return output.append(out.asBuffer());
    }
    Bytes buffer = out.toBytes();
    return output.append(length(), position -> partAt(position, buffer));
  }

  private Bytes partAt(int position, Bytes buffer) {
    int at = position;
    for (Gap gap : gaps) {
      if (at < gap.position) {
        return buffer.slice(at, gap.position - at);
      }
      if (at < gap.position + gap.length()) {
        return gap.key.partAt(gap.shared + at - gap.position);
      }
      at -= gap.length();
    }
    return buffer.slice(at, buffer.length() - at);
  }

  /// The tails of the page, which was appended at this place.
  List<MovedTail> tailsAt(StoredNode page) {
    if (gaps.isEmpty()) {
      return List.of();
    }
    List<MovedTail> moved = new ArrayList<>();
    int filled = 0;
    for (Gap gap : gaps) {
      int from = gap.shared - NodeKey.HEAD_BYTES;
      InPage before = from > 0 ? moved.getLast().place : null;
      InPage place =
          new InPage(
              page.file(), page.offset(), page.length(), from, gap.position + filled, before);
      moved.add(new MovedTail(Objects.requireNonNull(gap.key.tail()), place));
      filled += gap.length();
    }
    return Collections.unmodifiableList(moved);
  }
}
