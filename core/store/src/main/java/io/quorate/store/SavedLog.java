package io.quorate.store;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.runtime.StateFiles;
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
/// log     = format (u8, 1), number of segments, segments, number of pages, pages, [keys]
/// segment = number of pages, offset and length of the index in its file;
///           if the length is 0, the index follows with its length
/// page    = length, content
/// keys    = 2 + number of files of the [KeyLog], revision, offset and length of the list of pages;
///           0 if there is no copy of the keys; earlier releases write 1, and have no [KeyLog]
/// ```
///
/// All numbers but the format are varints. The files of the snapshot are those of the segments, in
/// the same order, the copy of the keys before the last one, if there is one, the files of the
/// [KeyLog], and the last copy of the keys. Earlier releases need only the first and the last ones.
///
/// @param keyLog empty if it is not complete
record SavedLog(
    List<SavedSegment> segments,
    List<Page> pages,
    List<KeyFile.Copy> keys,
    Optional<List<StateFile.Part>> keyLog) {
  private static final Logger LOG = LoggerFactory.getLogger(SavedLog.class);

  private static final int FORMAT = 1;

  /// @param index of a segment whose file has none
  private record SavedSegment(Stored stored, Optional<PageIndex> index) {}

  static SavedLog of(
      List<Segment> segments, @Nullable Page open, List<KeyFile.Copy> keys, KeyLog keyLog) {
    List<SavedSegment> saved = new ArrayList<>();
    List<Page> pages = new ArrayList<>();
    for (Segment segment : segments) {
      Stored stored = segment.stored();
      if (stored != null) {
        saved.add(
            new SavedSegment(
                stored, stored.index() == null ? Optional.of(segment.index()) : Optional.empty()));
      }
      pages.addAll(segment.unwritten());
    }
    if (open != null) {
      pages.add(open);
    }
    return new SavedLog(
        saved, pages, keys, keyLog.isComplete() ? Optional.of(keyLog.parts()) : Optional.empty());
  }

  List<StateFile.Part> files() {
    List<StateFile.Part> files = new ArrayList<>();
    segments.forEach(segment -> files.add(segment.stored.part()));
    keys.stream().limit(Math.max(0, keys.size() - 1)).forEach(copy -> files.add(copy.part()));
    keyLog.ifPresent(files::addAll);
    keys.stream().skip(Math.max(0, keys.size() - 1)).forEach(copy -> files.add(copy.part()));
    return files;
  }

  void writeTo(OutputStream out) throws IOException {
    Encoder head = new Encoder();
    head.u8(FORMAT).varint(segments.size());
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
    head.varint(keys.isEmpty() ? 0 : keyLog.map(files -> 2 + files.size()).orElse(1));
    if (!keys.isEmpty()) {
      encode(head.varint(keys.getLast().revision()), keys.getLast().index());
    }
    head.writeTo(out);
  }

  private static void encode(Encoder out, @Nullable Place place) {
    if (place == null) {
      throw new IllegalStateException("a segment without an index");
    }
    out.varint(place.offset()).varint(place.length());
  }

  /// Reads a log that [#writeTo] has written.
  ///
  /// @param parts what [#files] has returned
  static StoredChangeLog read(
      InputStream from,
      List<StateFile.Part> parts,
      StoreOptions options,
      PageCache cache,
      StateFiles files)
      throws IOException {
    Decoder<IOException> in = Decoder.of(from);
    int format = in.u8();
    if (format != FORMAT) {
      throw new IOException("unknown format %d of a stored log".formatted(format));
    }
    StoredChangeLog log = new StoredChangeLog(options, cache, files);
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
    readKeys(in, parts.subList(segments.size(), parts.size()), log);
    for (Page page : pages) {
      LoggedChange first = page.cursor().next();
      log.add(page, first.kv().modRevision(), first.sub());
    }
    return log;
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
  private static void readKeys(
      Decoder<IOException> in, List<StateFile.Part> parts, StoredChangeLog log) throws IOException {
    int keys = Math.toIntExact(in.varint());
    if (keys == 0) {
      if (parts.isEmpty() && !log.segments().isEmpty()) {
        log.keyLog().restoreNothing();
      }
      log.keyLog().restore(parts);
      return;
    }
    int last = parts.size() - 1;
    int ofKeyLog = Math.max(0, keys - 2);
    Optional<StateFile.Part> before =
        last > ofKeyLog ? Optional.of(parts.getFirst()) : Optional.empty();
    log.keyFile().restore(new KeyFile.Copy(parts.get(last), in.varint(), place(in)), before);
    log.keyLog().restore(parts.subList(last - ofKeyLog, last));
    if (keys == 1) {
      log.keyLog().restoreNothing();
    }
  }

  private static Place place(Decoder<IOException> in) throws IOException {
    return new Place(in.varint(), Math.toIntExact(in.varint()));
  }
}
