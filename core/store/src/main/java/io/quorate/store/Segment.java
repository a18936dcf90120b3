package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.ExpiredViewException;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.ReclaimedFileException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Consecutive pages of the log, and the file that has them except for the last ones.
///
/// The node's thread changes a segment. Other threads read the pages that existed when they got
/// their view. A page leaves memory only after its place in the file is known, and a reader that
/// misses it sees that place.
final class Segment {
  private static final int INITIAL_CAPACITY = 16;

  /// What of a segment is durable.
  ///
  /// @param pages how many of the first pages are in the file
  /// @param index the place of the [PageIndex] in the file, if it is there
  record Stored(StateFile.Part part, int pages, @Nullable Place index) {}

  /// Where something is in a file.
  record Place(long offset, int length) {
    static Place append(StateFile file, Bytes content) throws IOException {
      return new Place(file.append(content.asBuffer()), content.length());
    }

    Bytes readFrom(StateFile file) throws IOException {
      return file.read(offset, length);
    }
  }

  private final RecentPages recent;
  private final DamagedPages damaged;
  private PageIndex index;

  /// Volatile because the array is filled after it was made: a reader that saw the new array
  /// without its pages would look for them in the file.
  private volatile AtomicReferenceArray<@Nullable BufferedPage> pages;

  private int count;

  /// So many of the first pages have left memory, and their entries are null.
  private int cleared;

  private long bytes;
  private @Nullable Stored stored;

  /// Whether nothing more is written to the file.
  private boolean isSealed;

  /// Pages that are damaged in the file.
  private final Map<Integer, Page> repaired = new HashMap<>();

  private boolean isFileDamaged;

  Segment(RecentPages recent, DamagedPages damaged, long firstRevision) {
    this(recent, damaged, new PageIndex(firstRevision, INITIAL_CAPACITY), 0);
  }

  private Segment(RecentPages recent, DamagedPages damaged, PageIndex index, int count) {
    this.recent = recent;
    this.damaged = damaged;
    this.index = index;
    this.pages = new AtomicReferenceArray<>(index.capacity());
    this.count = count;
  }

  /// A segment of which all pages are in a file.
  static Segment stored(RecentPages recent, DamagedPages damaged, PageIndex index, Stored stored) {
    Segment segment = new Segment(recent, damaged, index, stored.pages);
    for (int i = 0; i < stored.pages; i++) {
      segment.bytes += index.length(i);
    }
    segment.setStored(stored);
    segment.isSealed = true;
    return segment;
  }

  /// Commands read only the segments of the present log, so a deleted file can be closed at once.
  private void setStored(Stored now) {
    StateFile file = now.part.file();
    file.onReclaim(file::reclaim);
    stored = now;
  }

  /// Whether the file was deleted, and taken from its readers.
  boolean isReclaimed() {
    Stored source = stored;
    return source != null && source.part.file().isReclaimed();
  }

  long firstRevision() {
    return index.firstRevision;
  }

  int firstSub() {
    return index.sub(0);
  }

  /// The number of pages.
  int count() {
    return count;
  }

  /// The length of all pages.
  long bytes() {
    return bytes;
  }

  /// The revision with which the last page begins.
  long lastPageRevision() {
    return index.revision(count - 1);
  }

  /// The position of its first change among those of that revision.
  int lastPageSub() {
    return index.sub(count - 1);
  }

  @Nullable Stored stored() {
    return stored;
  }

  boolean isSealed() {
    return isSealed;
  }

  // ---- changing, on the node's thread

  /// Whether a page can be added that begins at this revision.
  boolean admits(long revision) {
    return index.admits(revision);
  }

  void add(BufferedPage page, long revision, int sub) {
    if (count == index.capacity()) {
      resize(2 * count);
    }
    index.set(count, revision, sub);
    pages.setPlain(count, page);
    count++;
    bytes += page.unwritten().content().length();
  }

  private void resize(int capacity) {
    index = index.withCapacity(capacity);
    AtomicReferenceArray<@Nullable BufferedPage> resized = new AtomicReferenceArray<>(capacity);
    for (int i = 0; i < count; i++) {
      resized.setPlain(i, pages.getPlain(i));
    }
    pages = resized;
  }

  int writtenPages() {
    return stored == null ? 0 : stored.pages;
  }

  /// The pages that are not in the file yet.
  List<BufferedPage> unwritten() {
    List<BufferedPage> unwritten = new ArrayList<>();
    for (int i = writtenPages(); i < count; i++) {
      unwritten.add(inMemory(i));
    }
    return unwritten;
  }

  @Nullable Page inMemoryIfThere(int at) {
    BufferedPage page = pages.getAcquire(at);
    return page == null ? null : page.read();
  }

  private BufferedPage inMemory(int at) {
    BufferedPage page = pages.getPlain(at);
    if (page == null) {
      throw new InvariantViolation("page %d is neither in memory nor in a file".formatted(at));
    }
    return page;
  }

  /// Some more pages are durable, and may leave memory.
  ///
  /// @param places of these pages
  void written(List<Place> places, Stored now) {
    int first = writtenPages();
    for (int i = 0; i < places.size(); i++) {
      index.place(first + i, places.get(i));
    }
    setStored(now);
    isSealed = now.index != null;
    if (isSealed) {
      resize(count);
    }
    for (int i = first; i < now.pages; i++) {
      recent.add(inMemory(i));
    }
    while (cleared < first && !isInMemory(cleared)) {
      pages.setRelease(cleared++, null);
    }
  }

  /// Encodes the places of the first pages, which are in the file.
  PageIndex index() {
    return index;
  }

  /// The pages from position `from` to `to` as a segment of their own, without a file. Earlier
  /// views never learn their places, so this segment keeps them in memory.
  Segment unwrittenRange(int from, int to) {
    Segment range = new Segment(recent, damaged, index.range(from, to), to - from);
    for (int i = from; i < to; i++) {
      Page page = inMemory(i).detach();
      range.pages.setPlain(i - from, new BufferedPage(page));
      range.bytes += page.content().length();
    }
    return range;
  }

  /// The pages that are in the file as a segment of their own.
  Segment storedRange(Stored part) {
    return stored(recent, damaged, index.range(0, part.pages), part);
  }

  /// The same segment with these pages in memory, because they are damaged in the file. They stay
  /// there.
  Segment repaired(Map<Integer, Page> more) {
    Segment copy = stored(recent, damaged, index, Objects.requireNonNull(stored));
    copy.repaired.putAll(repaired);
    copy.repaired.putAll(more);
    copy.repaired.forEach((at, page) -> copy.pages.setPlain(at, new BufferedPage(page)));
    copy.isFileDamaged = true;
    return copy;
  }

  /// Whether the segment has to be written to another file, because this one is damaged, and memory
  /// has what is missing there.
  boolean isFileDamaged() {
    return isFileDamaged;
  }

  // ---- reading, on any thread

  /// Returns the page that has this change if the segment has it.
  ///
  /// @param known the number of pages that the reader may see
  int find(long revision, int sub, int known) {
    return index.find(revision, sub, known);
  }

  /// Whether a page is in memory.
  boolean isInMemory(int at) {
    BufferedPage page = pages.getAcquire(at);
    return page != null && !page.isReleased();
  }

  /// Returns a page, from the file if necessary.
  ///
  /// @throws LostValueException if it is damaged, and no other member has it
  /// @throws UnavailableValueException if it is damaged, and being repaired
  /// @throws ExpiredViewException if the file [was reclaimed][#isReclaimed]
  /// @throws java.io.UncheckedIOException if the disk has failed, and this node stops
  Page page(int at) {
    Page page = inMemoryIfThere(at);
    return page == null ? load(at) : page;
  }

  /// Passes on the changes from a revision on, for a start. If a page is damaged, the values of its
  /// changes may be others. If it has no length because it is lost, it has no changes: the
  /// [FormerKeys] have them in each copy.
  ///
  /// @param keys where the keys of damaged pages are
  /// @param end the first change after this segment
  /// @throws RuntimeException as [#page], if the keys are missing, too
  void visitKeys(long from, KeyLog keys, ChangeId end, Consumer<LoggedChange> visitor)
      throws IOException {
    for (int i = find(from, 0, count); i < count; i++) {
      if (i < writtenPages() && index.isLost(i)) {
        continue;
      }
      List<LoggedChange> changes;
      try {
        changes = page(i).changes();
      } catch (LostValueException | UnavailableValueException e) {
        ChangeId next = i + 1 < count ? first(i + 1) : end;
        changes = keys.between(first(i), next).orElseThrow(() -> e);
      }
      for (LoggedChange change : changes) {
        if (change.kv().modRevision() >= from) {
          visitor.accept(change);
        }
      }
    }
  }

  /// With what a page begins.
  ChangeId first(int at) {
    return new ChangeId(index.revision(at), index.sub(at));
  }

  /// Returns a change; null if the page does not have it.
  ///
  /// @param cache gets the page if it is read from the file
  /// @throws RuntimeException as [#page]
  @Nullable LoggedChange change(int at, long revision, int sub, ValueCache.Part cache) {
    BufferedPage buffered = pages.getAcquire(at);
    if (buffered != null) {
      LoggedChange change = buffered.find(revision, sub);
      if (change != null || !buffered.isReleased()) {
        return change;
      }
    }
    try {
      Page page = load(at);
      cache.add(page, revision, sub);
      return page.find(revision, sub);
    } catch (LostValueException | UnavailableValueException e) {
      Stored source = Objects.requireNonNull(stored);
      LoggedChange recovered = damaged.recovered(source.part.file(), at, revision, sub);
      if (recovered == null) {
        throw e;
      }
      return recovered;
    }
  }

  /// Names a page that is in the file.
  DamagedPage.Id pageId(int at) {
    return new DamagedPage.Id(Objects.requireNonNull(stored).part.file(), at);
  }

  /// The length of the pages that are in the file.
  long storedBytes() {
    long inFile = 0;
    for (int i = 0; i < writtenPages(); i++) {
      inFile += index.length(i);
    }
    return inFile;
  }

  /// Whether the file has later changes behind this segment, which another file has now.
  boolean hasLeftovers() throws IOException {
    Stored source = stored;
    return source != null && source.part.hasMoreInFile();
  }

  boolean isIn(String file) {
    return stored != null && stored.part.file().name().equals(file);
  }

  /// Reads the file to find damaged pages.
  ///
  /// @param goesOn gets the length of each page, and returns whether to read the next one
  /// @return whether the rest of the file is intact, such as its index. Unknown, and true, if a
  ///   page is damaged: the file is replaced when that is repaired
  /// @throws IOException if the file is closed
  boolean check(LongPredicate goesOn) throws IOException {
    Stored source = stored;
    if (source == null) {
      return true;
    }
    StateFile file = source.part.file();
    boolean arePagesIntact = true;
    for (int i = 0; i < source.pages; i++) {
      try {
        var _ = index.isLost(i) ? Bytes.EMPTY : file.read(index.offset(i), index.length(i));
      } catch (ReclaimedFileException _) {
        return true;
      } catch (DamagedSnapshotException e) {
        var _ = damaged.found(file, i, e);
        arePagesIntact = false;
      }
      if (!goesOn.test(index.length(i))) {
        return true;
      }
    }
    return !arePagesIntact || isRestIntact(source);
  }

  private boolean isRestIntact(Stored source) throws IOException {
    try {
      long end = 0;
      for (int i = 0; i < source.pages; i++) {
        if (!index.isLost(i)) {
          source.part.check(end, index.offset(i));
          end = StateFile.end(index.offset(i), index.length(i));
        }
      }
      source.part.check(end, source.part.length());
      return true;
    } catch (ReclaimedFileException _) {
      return true;
    } catch (DamagedSnapshotException _) {
      return false;
    }
  }

  /// Reads a damaged page once more. Empty if that fails.
  Optional<Page> readAgain(int at) {
    try {
      StateFile file = Objects.requireNonNull(stored).part.file();
      return Optional.of(new Page(file.read(index.offset(at), index.length(at))));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private Page load(int at) {
    Stored source = stored;
    if (source == null) {
      throw new InvariantViolation("page %d is neither in memory nor in a file".formatted(at));
    }
    StateFile file = source.part.file();
    damaged.requireIntact(file, at);
    try {
      return new Page(file.read(index.offset(at), index.length(at)));
    } catch (ReclaimedFileException e) {
      throw new ExpiredViewException(e);
    } catch (IOException e) {
      throw damaged.found(file, at, e);
    }
  }
}
