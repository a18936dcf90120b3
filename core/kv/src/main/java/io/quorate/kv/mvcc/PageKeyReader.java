package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.mvcc.KeyTail.InPage;
import org.jspecify.annotations.Nullable;

/// Reads the keys of one of the [NodePages] in order. It skips the tails of long keys, and notes
/// where they are.
final class PageKeyReader {
  private final NodeFile file;
  private final long offset;
  private final int pageLength;
  private final Decoder<MalformedSnapshotException> in;

  private NodeKey last = NodeKey.EMPTY;
  private @Nullable InPage placeOfLast;

  PageKeyReader(NodeFile file, long offset, int pageLength) {
    this.file = file;
    this.offset = offset;
    this.pageLength = pageLength;
    this.in =
        Decoder.ofParts(
            pageLength, at -> file.read(offset, pageLength, at), MalformedSnapshotException::new);
  }

  /// For what is between the keys.
  Decoder<MalformedSnapshotException> in() {
    return in;
  }

  /// Reads a key that begins like the last one, as in [KeyPages].
  NodeKey next() throws MalformedSnapshotException {
    long shared = in.varint();
    if (shared < 0 || shared > last.length()) {
      throw in.malformed("a key that shares %d bytes".formatted(shared));
    }
    return read((int) shared);
  }

  /// Reads a key with its length.
  NodeKey whole() throws MalformedSnapshotException {
    return read(0);
  }

  private NodeKey read(int shared) throws MalformedSnapshotException {
    int rest = in.varintCount();
    int length = shared + rest;
    int position = in.offset();
    Bytes head = shared >= NodeKey.HEAD_BYTES ? last.head() : readHead(shared, length);
    if (length < NodeKey.HEAD_BYTES) {
      last = new NodeKey(head, null);
      return last;
    }
    in.skip(position + rest - in.offset());
    int from = shared - NodeKey.HEAD_BYTES;
    InPage place =
        new InPage(file, offset, pageLength, from, position, from > 0 ? placeOfLast : null);
    placeOfLast = place;
    last = new NodeKey(head, KeyTail.stored(length - NodeKey.HEAD_BYTES, place));
    return last;
  }

  private Bytes readHead(int shared, int length) throws MalformedSnapshotException {
    byte[] head = new byte[Math.min(length, NodeKey.HEAD_BYTES)];
    last.head().copyRange(0, shared, head, 0);
    in.raw(head.length - shared).copyRange(0, head.length - shared, head, shared);
    return Bytes.wrap(head);
  }
}
