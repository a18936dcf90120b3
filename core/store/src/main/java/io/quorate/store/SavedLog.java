package io.quorate.store;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.Checkpoint;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.NodeFile;
import io.quorate.kv.state.KvStore;
import io.quorate.store.Segment.Place;
import io.quorate.store.Segment.Stored;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log as a snapshot has it: the names of its files, and the pages that are in no file yet.
///
/// ```
/// log     = format (u8, 3), number of segments, segments, number of pages, pages, keys
/// segment = number of pages, offset and length of the index in its file;
///           if the length is 0, the index follows with its length
/// page    = length, content
/// keys    = revision of the last change, number of the first [KeyFile], size of all versions,
///           their memory, whether there were leases (u8), the root as a child in `NodePages`,
///           whether there is a lease index (u8), [the same four for that index]
/// ```
///
/// All other numbers are varints. The files of the snapshot are those of the segments, in the same
/// order, and then both halves of each [KeyFile]. Format 2 ends before the lease index, and has no
/// pages of versions. Format 1 has [FormerKeys] instead.
record SavedLog(List<SavedSegment> segments, List<Page> pages, long revision, int format) {
  private static final Logger LOG = LoggerFactory.getLogger(SavedLog.class);

  static final int FORMER_FORMAT = 1;
  static final int FORMAT_WITHOUT_INDEX = 2;
  static final int FORMAT = 3;

  /// @param index of a segment whose file has none
  private record SavedSegment(Stored stored, Optional<PageIndex> index) {}

  static SavedLog of(List<Segment> segments, @Nullable Page open, long revision, boolean isNewest) {
    List<SavedSegment> saved = new ArrayList<>();
    List<Page> pages = new ArrayList<>();
    for (Segment segment : segments) {
      Stored stored = segment.stored();
      if (stored != null) {
        saved.add(
            new SavedSegment(
                stored, stored.index() == null ? Optional.of(segment.index()) : Optional.empty()));
      }
      segment.unwritten().forEach(page -> pages.add(page.detach()));
    }
    if (open != null) {
      pages.add(open);
    }
    return new SavedLog(saved, pages, revision, isNewest ? FORMAT : FORMAT_WITHOUT_INDEX);
  }

  /// The files with the values.
  List<StateFile.Part> files() {
    return segments.stream().map(segment -> segment.stored.part()).toList();
  }

  void writeTo(OutputStream out, KeyFiles.Saved keys) throws IOException {
    Encoder rest = writeValues(out, format);
    keys.roots()
        .keys()
        .encode(rest.varint(keys.revision()).varint(keys.files().getFirst().file().number()));
    if (format == FORMAT) {
      Optional<Checkpoint.Root> index = keys.roots().leaseIndex();
      rest.u8(index.isPresent() ? 1 : 0);
      index.ifPresent(root -> root.encode(rest));
    }
    rest.writeTo(out);
  }

  void writeTo(OutputStream out, KeyCopy keys) throws IOException {
    Encoder rest = writeValues(out, FORMER_FORMAT);
    encode(rest.varint(1).varint(keys.revision()), keys.index());
    rest.writeTo(out);
  }

  private Encoder writeValues(OutputStream out, int version) throws IOException {
    Encoder head = new Encoder();
    head.u8(version).varint(segments.size());
    for (SavedSegment segment : segments) {
      head.varint(segment.stored.pages());
      if (segment.index.isPresent()) {
        head.varint(0).varint(0).bytes(segment.index.get().encode(segment.stored.pages()));
      } else {
        encode(head, segment.stored.index());
      }
    }
    head.varint(pages.size()).writeTo(out);
    for (Page page : pages) {
      head.bytes(page.content()).writeTo(out);
    }
    return head;
  }

  private static void encode(Encoder out, @Nullable Place place) {
    if (place == null) {
      throw new IllegalStateException("a segment without an index");
    }
    out.varint(place.offset()).varint(place.length());
  }

  /// Fills an empty log with what was written.
  ///
  /// @return how to get the keys
  static KvStore.StoredKeys<IOException> read(
      InputStream from, List<StateFile.Part> parts, StoredChangeLog log) throws IOException {
    Decoder<IOException> in = Decoder.of(from);
    int format = in.u8();
    if (format < FORMER_FORMAT || format > FORMAT) {
      throw new IOException("unknown format %d of a stored log".formatted(format));
    }

    List<Segment> segments = new ArrayList<>();
    for (long left = in.varint(); left > 0; left--) {
      StateFile.Part part = parts.get(segments.size());
      int pages = Math.toIntExact(in.varint());
      Place place = place(in);
      if (place.length() == 0) {
        PageIndex index = PageIndex.decode(in.raw(Math.toIntExact(in.varint())));
        segments.add(log.storedSegment(index, new Stored(part, pages, null)));
        continue;
      }
      Optional<Segment> before =
          segments.isEmpty() ? Optional.empty() : Optional.of(segments.getLast());
      segments.add(indexed(part, pages, place, before, log));
    }
    List<Page> pages = new ArrayList<>();
    for (long left = in.varint(); left > 0; left--) {
      pages.add(new Page(in.raw(Math.toIntExact(in.varint()))));
    }
    log.restore(segments);

    for (Page page : pages) {
      LoggedChange first = page.cursor().next();
      log.add(page, first.kv().modRevision(), first.sub());
    }
    List<StateFile.Part> ofKeys = parts.subList(segments.size(), parts.size());
    if (format == FORMER_FORMAT) {
      FormerKeys former = FormerKeys.decode(in, ofKeys);
      return compacted -> log.migrate(former.read(log.view(), compacted), ofKeys);
    }
    KeyTree keys = readKeys(in, format, ofKeys, log);
    return _ -> keys;
  }

  /// Reads the index of a segment, or restores it if it is damaged. What is missing then is lost
  /// for good, because the next snapshot has the restored one. The disk may have failed for a
  /// moment only, so the index is read again after all of the file was.
  private static Segment indexed(
      StateFile.Part part, int pages, Place place, Optional<Segment> before, StoredChangeLog log)
      throws IOException {
    try {
      return log.storedSegment(index(part, place), new Stored(part, pages, place));
    } catch (DamagedSnapshotException _) {
      PageIndex restored = LostIndex.restore(part, pages, before);
      try {
        return log.storedSegment(index(part, place), new Stored(part, pages, place));
      } catch (DamagedSnapshotException e) {
        LOG.warn("{}. The index of the file is restored from what is left of it", e.getMessage());
        return log.storedSegment(restored, new Stored(part, restored.capacity(), null));
      }
    }
  }

  private static PageIndex index(StateFile.Part part, Place place) throws IOException {
    return PageIndex.decode(place.readFrom(part.file()));
  }

  /// @param parts those that are not of segments
  private static KeyTree readKeys(
      Decoder<IOException> in, int format, List<StateFile.Part> parts, StoredChangeLog log)
      throws IOException {
    long revision = in.varint();
    log.endsAt(revision);
    long number = in.varint();
    List<KeyFile.Durable> files = new ArrayList<>();
    for (int i = 0; i < parts.size(); i += 2) {
      files.add(log.keyFiles().restore(number++, parts.get(i), parts.get(i + 1)));
    }
    List<NodeFile> nodeFiles = files.stream().<NodeFile>map(KeyFile.Durable::file).toList();
    Checkpoint.Root root = Checkpoint.Root.decode(in, nodeFiles);
    Optional<Checkpoint.Root> index = Optional.empty();
    if (format == FORMAT) {
      log.useNewestFormat();
      index = in.u8() == 0 ? index : Optional.of(Checkpoint.Root.decode(in, nodeFiles));
    }
    Checkpoint.Roots roots = Checkpoint.Roots.of(root, index);
    return log.keyFiles().restore(new KeyFiles.Saved(List.copyOf(files), roots, revision));
  }

  private static Place place(Decoder<IOException> in) throws IOException {
    return new Place(in.varint(), Math.toIntExact(in.varint()));
  }
}
