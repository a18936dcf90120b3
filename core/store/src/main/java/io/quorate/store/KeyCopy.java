package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.mvcc.KeyPages;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.KeyTreeView;
import io.quorate.store.Segment.Place;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;

/// All keys in one file, as format 1 of a [SavedLog] has them ([FormerKeys]): [KeyPages], their
/// list, and a last page that says what the file has. A server without other members wrote all of
/// that twice. The earliest files lack the last page.
///
/// ```
/// last page = magic u64 | revision u64 | offset of the list of pages u64 | its length u64
/// ```
///
/// @param revision the last one that is in the copy
/// @param index the place of the list of pages
record KeyCopy(StateFile.Part part, long revision, Place index) {
  private static final long MAGIC = 0x514b455953000001L;
  private static final int END_BYTES = 4 * Long.BYTES;

  static KeyCopy write(KeyTreeView keys, long revision, StateFile file, CopyRateLimit.Copy pace)
      throws IOException {
    Encoder index = new Encoder();
    for (Iterator<Bytes> pages = KeyPages.encode(keys); pages.hasNext(); ) {
      Bytes page = pages.next();
      index.varint(file.append(page.asBuffer())).varint(page.length());
      pace.await(page.length());
    }
    Place place = Place.append(file, index.toBytes());
    ByteBuffer end = ByteBuffer.allocate(END_BYTES).putLong(MAGIC).putLong(revision);
    file.append(end.putLong(place.offset()).putLong(place.length()).flip());
    return new KeyCopy(file.sync(), revision, place);
  }

  /// Returns what a file has; nothing if its last page is damaged or missing.
  static Optional<KeyCopy> in(StateFile.Part part) {
    long end = StateFile.end(0, END_BYTES);
    return in(part, part.length() - end).or(() -> in(part, part.length() - 2 * end));
  }

  private static Optional<KeyCopy> in(StateFile.Part part, long at) {
    try {
      Bytes end = part.file().read(at, END_BYTES);
      Place index = new Place(end.word(2 * Long.BYTES), (int) end.word(3 * Long.BYTES));
      return end.word(0) == MAGIC
          ? Optional.of(new KeyCopy(part, end.word(Long.BYTES), index))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  KeyTree read() throws IOException {
    Decoder<IOException> places = Decoder.of(read(index), IOException::new);
    KeyTree keys = new KeyTree();
    try {
      while (!places.atEnd()) {
        KeyPages.read(read(new Place(places.varint(), Math.toIntExact(places.varint()))), keys);
      }
    } catch (MalformedSnapshotException e) {
      throw new IOException("%s: %s".formatted(part.file(), e.getMessage()), e);
    }
    return keys;
  }

  /// Reads a page, or the same one in the second half of the file.
  private Bytes read(Place page) throws IOException {
    long half = StateFile.end(index.offset(), index.length());
    try {
      return page.readFrom(part.file());
    } catch (DamagedSnapshotException e) {
      if (part.length() < 2 * half) {
        throw e;
      }
      return new Place(half + page.offset(), page.length()).readFrom(part.file());
    }
  }
}
