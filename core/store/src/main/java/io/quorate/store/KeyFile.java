package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.mvcc.KeyPages;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.KeyTreeView;
import io.quorate.runtime.StateFiles;
import io.quorate.store.Segment.Place;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the keys, without values, to a file now and then. A start reads the last copy and only
/// the changes after it. If that copy is damaged, the one before it is as good: the log keeps the
/// deletions since then ([Cleaner]). Before the first copy, a copy of no keys takes this place.
///
/// Each file ends with a page that says what it has:
///
/// ```
/// magic u64 | revision u64 | offset of the list of pages u64 | its length u64
/// ```
///
/// Files of earlier releases lack that page. They are only used as last copies, because a snapshot
/// says the same of these.
///
/// A server without other members has the pages, their list and the last page twice in each file.
/// The log cannot replace a copy: it may lack deletions, and their keys would exist again.
final class KeyFile {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);

  private static final long MAGIC = 0x514b455953000001L;
  private static final int END_BYTES = 4 * Long.BYTES;

  /// The [KeyLog] normally has the changes of fewer [intervals][#intervalBytes] between copies.
  private static final int KEY_LOG_INTERVALS_MAX = 4;

  /// After a compaction, the files may have this much, and eight times the memory of the keys. Two
  /// copies that have everything twice are smaller.
  private static final long EXCESS_BYTES_MAX = 32 << 20;

  /// @param revision the last one that is in the copy
  /// @param index the place of the list of pages
  record Copy(StateFile.Part part, long revision, Place index) {
    /// Returns what a file has; nothing if its last page is damaged, or an earlier release has
    /// written it.
    static Optional<Copy> in(StateFile.Part part) {
      long end = StateFile.end(0, END_BYTES);
      return in(part, part.length() - end).or(() -> in(part, part.length() - 2 * end));
    }

    private static Optional<Copy> in(StateFile.Part part, long at) {
      try {
        Bytes end = part.file().read(at, END_BYTES);
        return end.word(0) == MAGIC
            ? Optional.of(
                new Copy(
                    part,
                    end.word(Long.BYTES),
                    new Place(end.word(2 * Long.BYTES), (int) end.word(3 * Long.BYTES))))
            : Optional.empty();
      } catch (IOException _) {
        return Optional.empty();
      }
    }

    /// Reads the keys.
    ///
    /// @param damaged called if the file is, but has everything once more
    KeyTree read(Runnable damaged) throws IOException {
      Decoder<IOException> places = Decoder.of(read(index, damaged), IOException::new);
      KeyTree keys = new KeyTree();
      try {
        while (!places.atEnd()) {
          Place page = new Place(places.varint(), Math.toIntExact(places.varint()));
          KeyPages.read(read(page, damaged), keys);
        }
      } catch (MalformedSnapshotException e) {
        throw new IOException("%s: %s".formatted(part.file(), e.getMessage()), e);
      }
      return keys;
    }

    /// The length of all pages and their list. The file may have them twice.
    private long bytes() {
      return StateFile.end(index.offset(), index.length());
    }

    /// Reads a page, or the same one in the second half of the file.
    private Bytes read(Place page, Runnable damaged) throws IOException {
      long half = bytes();
      try {
        return page.readFrom(part.file());
      } catch (DamagedSnapshotException e) {
        if (part.length() < 2 * half) {
          throw e;
        }
        Bytes other = new Place(half + page.offset(), page.length()).readFrom(part.file());
        damaged.run();
        return other;
      }
    }

    /// Reads everything.
    void check(Pace pace) throws IOException {
      StateFile file = part.file();
      Decoder<IOException> places = Decoder.of(index.readFrom(file), IOException::new);
      while (!places.atEnd()) {
        pace.await(file.read(places.varint(), Math.toIntExact(places.varint())).length());
      }
      part.check(StateFile.end(index.offset(), index.length()), part.length());
    }
  }

  /// @param created nothing if the disk is full; otherwise the new copy is the last one
  /// @param copies those to keep
  private record Written(List<Copy> created, List<Copy> copies, List<StateFile> unfinished) {}

  private final StoredChangeLog log;
  private final StoreOptions options;
  private final StateFiles files;

  /// At most two, the last one at the end.
  private List<Copy> copies = List.of();

  /// Damaged copies that are not released yet.
  private final List<StateFile> damaged = new ArrayList<>();

  private long bytesSince;
  private boolean isWriting;

  /// How many copies are to be written although the log has not grown.
  private int wanted;

  /// Whether there was no room for the last copy.
  private boolean hasFailed;

  /// Whether versions were dropped since the size of the files was compared with the keys.
  private boolean hasDropped;

  /// Whether the wanted copies replace ones that are much too large.
  private boolean isShrinking;

  KeyFile(StoredChangeLog log, StoreOptions options, StateFiles files) {
    this.log = log;
    this.options = options;
    this.files = files;
  }

  /// The copies that a snapshot names.
  ///
  /// @param before of which only the file is known
  void restore(Copy last, Optional<StateFile.Part> before) {
    Optional<Copy> older = before.flatMap(Copy::in);
    copies = Stream.concat(older.stream(), Stream.of(last)).toList();
    if (before.isPresent() && older.isEmpty()) {
      damaged.add(before.get().file());
      want(); // another member may need the snapshot that names the damaged file
    }
  }

  List<Copy> copies() {
    return copies;
  }

  /// The revision up to which the last copy has the keys; 0 if there is none.
  long lastRevision() {
    return copies.isEmpty() ? 0 : copies.getLast().revision;
  }

  /// The revision up to which each copy has the keys. A start may need the deletions after it.
  long firstRevision() {
    return copies.isEmpty() ? 0 : copies.getFirst().revision;
  }

  /// Reads the keys, from the older copy if the last one is damaged.
  ///
  /// @throws IOException if none can be read
  KeyTree read() throws IOException {
    if (copies.isEmpty()) {
      return new KeyTree();
    }
    Copy last = copies.getLast();
    try {
      return last.read(() -> replace(last));
    } catch (IOException e) {
      if (copies.size() < 2) {
        throw e;
      }
      KeyTree keys = copies.getFirst().read(this::want);
      LOG.warn("{}. The keys were restored from an older copy and the log", e.getMessage());
      copies = List.of(copies.getFirst());
      damaged.add(last.part.file());
      want(); // the newest snapshot names the damaged one
      return keys;
    }
  }

  /// So many bytes of the log are not in the last copy.
  void added(long bytes) {
    bytesSince += bytes;
  }

  /// A start has [added][#added] only the changes that the [Cleaner] has left, but the [KeyLog] has
  /// all. With frequent starts no copy would become due, and it would grow for ever.
  void restored(KeyLog keyLog) {
    if (!keyLog.isComplete() || keyLog.bytes() / KEY_LOG_INTERVALS_MAX > intervalBytes()) {
      wantBoth();
    }
  }

  /// Damaged pages follow the older copy, or that one is damaged.
  void want() {
    wanted = Math.max(wanted, 1);
  }

  /// No copy may need the [KeyLog] any more: it lacks something, or is too long.
  void wantBoth() {
    wanted = 2;
  }

  /// A copy is damaged. When the last one was replaced, it is the older one, so that takes two.
  void replace(Copy copy) {
    int position = copies.indexOf(copy);
    wanted = Math.max(wanted, position + 1);
  }

  /// If there was no room, copies that are wanted are tried again before the log has grown: it may
  /// not grow until then.
  void roomMayBeFree() {
    hasFailed = false;
  }

  /// By how much the log grows between two copies.
  private long intervalBytes() {
    return Math.max(options.keyFileBytes(), copies.isEmpty() ? 0 : 2 * copies.getLast().bytes());
  }

  /// A compaction has dropped versions.
  void dropped() {
    hasDropped = true;
  }

  /// When most keys are gone, the copies still have them, and the log keeps their deletions. The
  /// next copy is due only when the log has grown by twice the last one, which may never happen.
  private void shrinkIfOutdated(KeyTree keys) {
    if (isWriting || wanted > 0) {
      return;
    }
    if (isShrinking) {
      isShrinking = false;
      log.deletionsBecameObsolete(keys);
    }
    if (hasDropped) {
      hasDropped = false;
      long bytes =
          log.keyLog().bytes() + copies.stream().mapToLong(copy -> copy.part.length()).sum();
      isShrinking = bytes > EXCESS_BYTES_MAX + 8 * keys.memory();
      wanted = isShrinking ? 2 : 0;
    }
  }

  void proceed(KeyTree keys) {
    shrinkIfOutdated(keys);
    long slowdown = keys.isLargelyHeld() ? 2 : 1;
    boolean isDue =
        bytesSince / slowdown >= intervalBytes()
            || (wanted > 0 && (!hasFailed || bytesSince >= options.writeBytes()));
    if (isDue && !isWriting && !log.isClosed() && keys.copies().isEmpty()) {
      copy(keys);
    }
  }

  /// Writes a copy now. No other one may be under way.
  void copy(KeyTree keys) {
    boolean wasWanted = wanted > 0;
    isWriting = true;
    wanted = Math.max(0, wanted - 1);
    bytesSince = 0;
    KeyTreeView view = keys.view();
    long revision = log.lastRevision();
    Optional<Copy> last = copies.isEmpty() ? Optional.empty() : Optional.of(copies.getLast());
    long number = view.number();
    keys.copies().hold(number);
    files.background(
        () -> write(view, revision, last),
        written -> {
          keys.copies().release(number);
          written(written);
          if (wasWanted && hasFailed) {
            want();
          } else if (wasWanted) {
            files.requestSnapshot();
          }
        });
  }

  private Written write(KeyTreeView keys, long revision, Optional<Copy> last) throws IOException {
    List<StateFile> unfinished = new ArrayList<>();
    try {
      List<Copy> created = new ArrayList<>();
      if (last.isEmpty()) {
        created.add(write(new KeyTree().view(), 0, create(unfinished)));
      }
      created.add(write(keys, revision, create(unfinished)));
      Stream<Copy> before = last.flatMap(copy -> Copy.in(copy.part)).stream();
      return new Written(created, Stream.concat(before, created.stream()).toList(), List.of());
    } catch (DiskFullException _) {
      return new Written(List.of(), List.of(), unfinished);
    }
  }

  private StateFile create(List<StateFile> unfinished) throws IOException {
    StateFile file = files.create();
    unfinished.add(file);
    return file;
  }

  private Copy write(KeyTreeView keys, long revision, StateFile file) throws IOException {
    boolean isTwice = files.isOnlyCopy();
    Pace pace = new Pace(options.copiedBytesPerSecond());
    Place place = writePages(keys, file, pace);
    ByteBuffer end = ByteBuffer.allocate(END_BYTES);
    end.putLong(MAGIC).putLong(revision).putLong(place.offset()).putLong(place.length()).flip();
    if (isTwice) {
      writePages(keys, file, pace);
      file.append(end);
    }
    file.append(end);
    return new Copy(file.sync(), revision, place);
  }

  /// Returns the place of the list of pages.
  private static Place writePages(KeyTreeView keys, StateFile file, Pace pace) throws IOException {
    Encoder index = new Encoder();
    Iterator<Bytes> pages = KeyPages.encode(keys);
    while (pages.hasNext()) {
      Bytes page = pages.next();
      index.varint(file.append(page.asBuffer())).varint(page.length());
      pace.await(page.length());
    }
    return Place.append(file, index.toBytes());
  }

  private void written(Written written) {
    isWriting = false;
    written.unfinished.forEach(files::release);
    hasFailed = written.created.isEmpty();
    if (log.isClosed()) {
      written.created.forEach(copy -> files.release(copy.part.file()));
    } else if (!written.created.isEmpty()) {
      List<StateFile> kept = written.copies.stream().map(copy -> copy.part.file()).toList();
      copies.stream()
          .map(copy -> copy.part.file())
          .filter(file -> !kept.contains(file))
          .forEach(files::release);
      copies = written.copies;
      log.keyLog().copied(firstRevision());
      releaseDamaged();
      if (copies.size() < 2) {
        want(); // the one before was damaged, or an earlier release has written it
      }
    }
  }

  private void releaseDamaged() {
    damaged.forEach(files::release);
    damaged.clear();
  }

  /// Releases all files.
  void release() {
    copies.forEach(copy -> files.release(copy.part.file()));
    releaseDamaged();
  }
}
