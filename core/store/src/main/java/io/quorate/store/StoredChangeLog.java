package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.version.Format;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The changes of a keyspace in pages: one that is being written, some in memory, and most of them
/// in files.
///
/// The node's thread owns the log. In the background, [PageWriter] writes the files, snapshots
/// write the [KeyFiles], and [Cleaner] replaces files that are mostly obsolete.
final class StoredChangeLog implements ChangeLog {
  /// What the index of a segment takes for each page.
  private static final int PAGE_MEMORY = 20;

  /// Pages are so many times larger when the index has taken half of its account.
  private static final int LARGE_PAGE_FACTOR = 4;

  private final StoreOptions options;
  private final PageMemory memory;
  private final Account resident;
  private final ChangedPages changedPages;
  private final StateFiles files;
  private final PageWriter writer;
  private final KeyFiles keyFiles;
  private final Queue<StateFile> unneeded;
  private final Cleaner cleaner;
  private final DamagedPages damagedPages;
  private final FileCheck fileCheck;

  /// Views have this list, so it is replaced and never changed.
  private List<Segment> segments;

  /// Whether pages can be added to the last segment.
  private boolean isLastOpen;

  private ValueCache.Part cached;
  private @Nullable OpenPage open;
  private long lastRevision;

  /// The length of all segments.
  private long loggedBytes;

  /// The number of their pages.
  private long pageCount;

  /// Whether snapshots have format 3 of the [SavedLog]. A state that has it keeps it.
  private boolean hasNewestFormat;

  /// Whether a segment was replaced since the last maintenance.
  private boolean hasReplaced;

  private volatile boolean isClosed;
  private int cleanedFiles;
  private int dividedFiles;
  private boolean writesKeysAtOnce;

  /// Whether the keys came from [FormerKeys], and no snapshot was requested yet.
  private boolean isMigrated;

  private List<StateFile.Part> formerFiles = List.of();

  /// An empty log.
  StoredChangeLog(StoreOptions options, PageMemory memory, StateFiles files) {
    this(options, memory, files, new ConcurrentLinkedQueue<>());
  }

  /// @param unneeded files that other threads have left to release. The next log takes it over
  StoredChangeLog(
      StoreOptions options, PageMemory memory, StateFiles files, Queue<StateFile> unneeded) {
    this.unneeded = unneeded;
    this.options = options;
    this.memory = memory;
    this.cached = memory.values().newPart();
    this.resident = memory.resident();
    this.files = files;
    this.segments = List.of();
    this.damagedPages = new DamagedPages(this, files);

    this.writer = new PageWriter(this, options, files);
    this.keyFiles = new KeyFiles(options, memory.keys(), files, unneeded);
    this.changedPages = new ChangedPages(this, writer, keyFiles, files, memory);
    this.cleaner = new Cleaner(this, options, files);
    this.fileCheck = new FileCheck(this, options, files);
  }

  /// Adds what an earlier log has stored. To be called at the beginning.
  ///
  /// @param stored nothing is appended to these segments
  void restore(List<Segment> stored) {
    segments = List.copyOf(stored);
    count(segments, 1);
    damagedPages.added(segments);
  }

  /// A segment of this log of which all pages are in a file.
  Segment storedSegment(PageIndex index, Segment.Stored stored) {
    return Segment.stored(memory.recent(), damagedPages, index, stored);
  }

  // ---- the log

  @Override
  public void append(LoggedChange change) {
    if (change.kv().modRevision() < lastRevision) {
      throw new InvariantViolation(
          "a change of revision %d follows one of %d"
              .formatted(change.kv().modRevision(), lastRevision));
    }
    OpenPage page = open;
    if (page == null || !page.hasRoomFor(change.kv())) {
      completePage();
      page =
          page == null ? OpenPage.growing(pageBytes(), change) : OpenPage.with(pageBytes(), change);
      open = page;
    }
    page.append(change);
    if (change.replacedRevision() > 0) {
      cached.markReplaced(change.replacedRevision(), change.replacedSub());
    }
    cached.written(change.kv().key().length() + change.kv().value().length());
    lastRevision = change.kv().modRevision();
  }

  /// The size of new pages. May be called by any thread.
  int pageBytes() {
    boolean isIndexLarge = resident.room() < resident.bytesMax() / 2;
    return options.pageBytes() * (isIndexLarge ? LARGE_PAGE_FACTOR : 1);
  }

  private void completePage() {
    if (open != null) {
      add(open.page(), open.firstRevision(), open.firstSub());
      open = null;
    }
  }

  /// Adds a complete page.
  void add(Page page, long revision, int sub) {
    Segment last = isLastOpen ? segments.getLast() : null;
    if (last == null || last.bytes() >= options.segmentBytes() || !last.admits(revision)) {
      last = new Segment(memory.recent(), damagedPages, revision);
      List<Segment> more = new ArrayList<>(segments);
      more.add(last);
      segments = List.copyOf(more);
      isLastOpen = true;
    }
    last.add(memory.recent().buffered(page, pageBytes()), revision, sub);
    loggedBytes += page.content().length();
    pageCount++;
    writer.added(page);
  }

  @Override
  public LogView view() {
    return new LogView(
        segments,
        segments.isEmpty() ? 0 : segments.getLast().count(),
        open == null ? null : open.page(),
        cached,
        files);
  }

  ValueCache.Part cached() {
    return cached;
  }

  /// Later views find nothing of what is cached now. To be called between commands.
  void forgetCached() {
    cached = memory.values().newPart();
  }

  @Override
  public boolean isInMemory(long revision, int sub) {
    return view().isInMemory(revision, sub);
  }

  @Override
  public long memory() {
    return pageCount * PAGE_MEMORY;
  }

  @Override
  public long room() {
    return isBounded() ? changedPages.room() : Long.MAX_VALUE;
  }

  @Override
  public void makeRoom(KeyTree keys, boolean isViewHeld) {
    if (isBounded()) {
      changedPages.makeRoom(keys, isViewHeld);
    }
  }

  @Override
  public void awaitTurn() {
    if (isBounded()) {
      changedPages.awaitTurn();
    }
  }

  @Override
  public void endTurn() {
    changedPages.endTurn();
  }

  /// A store that no node hosts has nowhere to write its pages.
  private boolean isBounded() {
    return !(files instanceof NoFiles) && !writesKeysAtOnce;
  }

  ChangedPages changedPages() {
    return changedPages;
  }

  long unwrittenBytes() {
    return writer.unwrittenBytes() + (open == null ? 0 : open.length());
  }

  /// Writes all changes, also if they are too few to be worth it.
  void flush() {
    completePage();
    writer.flush();
  }

  @Override
  public void dropped(long bytes, KeyTree keys) {
    cleaner.dropped(bytes);
    damagedPages.missing().dropped();
  }

  @Override
  public boolean maintain(KeyTree keys) {
    if (!hasNewestFormat
        && Format.KEYSPACE_FILES.newestAt(files.clusterVersion()) >= SavedLog.FORMAT) {
      useNewestFormat();
    }
    if (hasNewestFormat) {
      keys.useNewestPages();
    }
    if (isBounded()) {
      changedPages.maintain(keys);
    } else {
      memory.trimCaches();
      releaseUnneeded();
    }
    writer.proceed();
    damagedPages.proceed(keys);
    cleaner.proceed(keys);
    if (hasFiles() && (keyFiles.isDue(keys) || isMigrated)) {
      isMigrated = false;
      writeKeys(keys);
    }
    boolean haveViewsReplaced = hasReplaced;
    hasReplaced = false;
    return haveViewsReplaced;
  }

  void useNewestFormat() {
    hasNewestFormat = true;
  }

  /// The revision of the last change.
  long lastRevision() {
    return lastRevision;
  }

  /// The last change of a log that is being restored.
  void endsAt(long revision) {
    lastRevision = revision;
  }

  /// @param former the files that the keys came from
  KeyTree migrate(FormerKeys.Restored keys, List<StateFile.Part> former) {
    endsAt(keys.revision());
    isMigrated = true;
    formerFiles = former;
    return keys.keys();
  }

  /// This log has become that of the present state.
  void install() {
    formerFiles.forEach(part -> files.release(part.file()));
    formerFiles = List.of();
  }

  /// The store is complete. What earlier runs have dropped may still be in the files.
  void restored(KvStore store) {
    cleaner.hasObsolete(loggedBytes - store.bytesInUse());
  }

  KeyFiles keyFiles() {
    return keyFiles;
  }

  /// A small store has none, and its snapshots contain everything.
  boolean hasFiles() {
    return !keyFiles.files().isEmpty()
        || (!segments.isEmpty() && segments.getFirst().stored() != null);
  }

  /// A store that is created from a history has no snapshots yet.
  void writeKeysAtOnce(boolean isAtOnce) {
    writesKeysAtOnce = isAtOnce;
  }

  private void writeKeys(KeyTree keys) {
    if (!writesKeysAtOnce) {
      keyFiles.request();
      return;
    }
    try {
      var _ = keyFiles.write(keys.checkpoint(), lastRevision, Kind.CHECKPOINT);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void releaseUnneeded() {
    keyFiles.evictRetired();
    for (StateFile file = unneeded.poll(); file != null; file = unneeded.poll()) {
      files.release(file);
    }
  }

  // ---- its files

  List<Segment> segments() {
    return segments;
  }

  /// Whether no page will be added to this segment.
  boolean isComplete(Segment segment) {
    return !isLastOpen || segment != segments.getLast();
  }

  /// Adds no more pages to this segment, and writes the rest of it at once.
  void finish(Segment segment) {
    if (!isComplete(segment)) {
      isLastOpen = false;
    }
    writer.finishSegments();
  }

  /// Begins to seal the segments with all changes until now, so that they can be cleaned.
  void finishAll() {
    completePage();
    isLastOpen = false;
    writer.finishSegments();
  }

  boolean isWriting() {
    return writer.isWriting();
  }

  Cleaner cleaner() {
    return cleaner;
  }

  /// All of a segment may be in its file now.
  void fileWritten() {
    damagedPages.fileWritten();
  }

  /// Replaces consecutive segments by others that have only the needed changes.
  void clean(List<Segment> old, List<Segment> copies) {
    replace(old, copies);
    cleanedFiles += old.size();
    damagedPages.filesReplaced();
    damagedPages.added(copies);
  }

  /// Has these pages of a segment in memory, because they are damaged in its file, until the
  /// segment is in another file.
  void repair(Segment segment, Map<Integer, Page> pages) {
    replace(List.of(segment), List.of(segment.repaired(pages)));
    cleaner.repaired();
  }

  /// Something else than a page is damaged in a file, or another member needs what is left of it.
  /// If the segment is not complete, it is completed, and replaced when this is called again: the
  /// other member asks again, and a check finds the damage again.
  void replaceFile(Segment segment) {
    if (!segment.isSealed()) {
      finish(segment);
    } else if (!segment.isFileDamaged() && segments.contains(segment)) {
      repair(segment, Map.of());
    }
    roomMayBeFree();
  }

  /// Tries again what waits for room on the disk. To be called now and then, because each attempt
  /// may fill the disk for a moment.
  private void roomMayBeFree() {
    cleaner.repaired();
  }

  /// See [io.quorate.runtime.StateMachine#checkFiles].
  void checkFiles(Optional<String> damaged) {
    roomMayBeFree();
    damaged.ifPresent(damagedPages::rewrite);
    damaged.ifPresentOrElse(fileCheck::read, fileCheck::begin);
  }

  /// See [io.quorate.runtime.StateMachine#awaitsRepair].
  boolean awaitsRepair() {
    return fileCheck.isReadingDamagedFile() || keyFiles.isDamaged() || damagedPages.awaitsRepair();
  }

  /// See [io.quorate.runtime.StateMachine#readAllFiles].
  void readAllFiles(Runnable done) {
    fileCheck.readAll(done);
  }

  /// Reads all pages at once, to find those that are damaged.
  void findAllDamage() {
    fileCheck.readPages(damagedPages::allFound);
  }

  /// See [io.quorate.runtime.StateMachine#part].
  ///
  /// @param revision the present one
  Callable<Bytes> part(Bytes question, long revision) {
    LogView view = view();
    PartQuestion decoded = PartQuestion.decode(question);
    return () -> decoded.answer(view, revision, damagedPages.missing().lost());
  }

  /// See [DamagedPages#remnants].
  Map<DamagedPage.Id, List<DamagedPage.Remnant>> remnants() {
    return damagedPages.remnants();
  }

  /// See [DamagedPages#outcomes].
  int damageOutcomes() {
    return damagedPages.outcomes();
  }

  /// May be called by any thread.
  FileHealth health() {
    return new FileHealth(
        fileCheck.checkedBytes(),
        fileCheck.bytes(),
        fileCheck.lastCheck(),
        damagedPages.count(),
        damagedPages.repaired(),
        damagedPages.missing().lostKeys(),
        damagedPages.missing().missingKeys(),
        damagedPages.missing().awaited(),
        damagedPages.missing().undecided(),
        keyFiles.isDamaged(),
        files.isOnlyCopy());
  }

  private void replace(List<Segment> old, List<Segment> replacement) {
    List<Segment> next = new ArrayList<>(segments);
    int at = next.indexOf(old.getFirst());
    next.subList(at, at + old.size()).clear();
    next.addAll(at, replacement);
    segments = List.copyOf(next);
    hasReplaced = true;
    count(old, -1);
    count(replacement, 1);
  }

  private void count(List<Segment> changed, int sign) {
    for (Segment segment : changed) {
      loggedBytes += sign * segment.bytes();
      pageCount += (long) sign * segment.count();
    }
  }

  /// Divides a segment after the pages that are in its file. Nothing more is written there.
  void splitAfter(Segment segment, Segment.Stored stored) {
    List<Segment> parts = new ArrayList<>(List.of(segment.storedRange(stored)));
    if (stored.pages() < segment.count()) {
      parts.add(segment.unwrittenRange(stored.pages(), segment.count()));
    } else if (!isComplete(segment)) {
      isLastOpen = false;
    }
    replace(List.of(segment), parts);
    dividedFiles++;
  }

  StoreStatus status() {
    int stored = 0;
    for (Segment segment : segments) {
      stored += segment.stored() == null ? 0 : 1;
    }
    return new StoreStatus(stored, keyFiles.revision(), cleanedFiles, dividedFiles);
  }

  /// Returns what a snapshot needs. Takes time proportional to the number of files.
  SavedLog save() {
    changedPages.snapshotBegins();
    return SavedLog.of(segments, open == null ? null : open.page(), lastRevision, hasNewestFormat);
  }

  /// Another state has replaced that of this log: releases all files.
  void close() {
    isClosed = true;
    changedPages.close();
    damagedPages.missing().clear();
    releaseFiles(segments);
    keyFiles.close();
    releaseUnneeded();
  }

  /// Releases the files of segments that are not in the log any more.
  void releaseFiles(List<Segment> former) {
    for (Segment segment : former) {
      Segment.Stored stored = segment.stored();
      if (stored != null) {
        files.release(stored.part().file());
      }
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Whether the log is closed, or its keyspace was dropped. Long background work then ends early,
  /// because the files are deleted only after it. From any thread.
  boolean isAbandoned() {
    return changedPages.isClosed();
  }
}
