package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.KeyTreeView;
import io.quorate.kv.mvcc.Version;
import io.quorate.runtime.StateFiles;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The pages of a log that are damaged in their files, and their repair:
///
/// 1. A reader finds the damage. From now on the page is not read from the file ([#found]).
/// 2. The keys tell which of its changes are still needed ([#search]).
/// 3. Other members have their values ([MissingChanges]).
/// 4. A page with these changes is in memory ([StoredChangeLog#repair]). Earlier views do not have
///    it, since they may need changes that were compacted meanwhile.
/// 5. The [Cleaner] writes the segment to another file, and then the damaged one is released.
///
/// Until step 5 nothing is deleted, and a restart finds the damage again. If nobody has a value,
/// the page waits until its keys were written again and compacted. Then nothing of it is needed.
///
/// If all other members have answered that they do not have the values either, the [Cleaner] writes
/// the rest of the file to another one, which says what is missing ([#record]). Another member
/// could not get a damaged file, and a restart could read the page again after all. Not before: a
/// member that has the only copy of a value could replace its state by one without it. And not
/// before the page was read again in vain some times: a disk may fail for a moment only.
///
/// That takes some seconds, and a command may wait for each page. So all files are read at once
/// when a page is found that nobody has: there are probably more, and they are given up together.
///
/// Owned by the node's thread, except for step 1.
final class DamagedPages implements MissingChanges.Listener {
  private final StoredChangeLog log;
  private final StateFiles files;
  private final MissingChanges missing;
  private final Map<DamagedPage.Id, DamagedPage> damages = new ConcurrentHashMap<>();

  /// Those of which the keys were not asked yet.
  private final ConcurrentLinkedQueue<DamagedPage> found = new ConcurrentLinkedQueue<>();

  /// Those that are not repaired.
  private final List<DamagedPage> incomplete = new ArrayList<>();

  /// The files with pages of which no member has what is missing.
  private final Set<StateFile> toRecord = new HashSet<>();

  private boolean isSearching;
  private final AtomicInteger repaired = new AtomicInteger();

  /// How often pages were repaired.
  private int repairs;

  DamagedPages(StoredChangeLog log, StateFiles files) {
    this.log = log;
    this.files = files;
    this.missing = new MissingChanges(files, this);
  }

  // ---- for readers, on any thread

  /// @throws io.quorate.kv.LostValueException if the page is damaged, and no other member has it
  /// @throws io.quorate.kv.UnavailableValueException if it is damaged, and being repaired
  void requireIntact(StateFile file, int at) {
    if (!damages.isEmpty()) {
      DamagedPage known = damages.get(new DamagedPage.Id(file, at));
      if (known != null) {
        throw known.failure(files.isOnlyCopy());
      }
    }
  }

  /// Returns a change of a damaged page that is in memory, although others may be lost; null if it
  /// is not there.
  @Nullable LoggedChange recovered(StateFile file, int at, long revision, int sub) {
    DamagedPage known = damages.get(new DamagedPage.Id(file, at));
    return known == null ? null : known.find(new ChangeId(revision, sub));
  }

  /// A page cannot be read from its file. Returns what to throw.
  RuntimeException found(StateFile file, int at, IOException why) {
    if (!(why instanceof DamagedSnapshotException)) {
      var _ = files.damaged(file, why);
      return new UncheckedIOException("cannot read a stored value: " + why.getMessage(), why);
    }
    DamagedPage damage = new DamagedPage(new DamagedPage.Id(file, at), why);
    DamagedPage known = damages.putIfAbsent(damage.id, damage);
    if (known != null) {
      return known.failure(files.isOnlyCopy());
    }
    found.add(damage);
    var _ = files.damaged(file, why);
    return damage.failure(files.isOnlyCopy());
  }

  /// The pages that are not repaired, and those that are only repaired in memory. From any thread.
  int count() {
    return damages.size();
  }

  /// How many pages were repaired. From any thread.
  int repaired() {
    return repaired.get();
  }

  /// Whether a page is damaged that is not lost for good. The only voter never gives a page up, so
  /// there it is enough that its learners have answered without the values.
  boolean awaitsRepair() {
    if (damages.isEmpty()) {
      return false;
    }
    Set<DamagedPage> nowhere = new HashSet<>();
    if (files.isOnlyCopy()) {
      incomplete.stream().filter(page -> !page.isComplete()).forEach(nowhere::add);
      nowhere.removeAll(missing.maybeElsewhere());
    }
    return damages.values().stream().anyMatch(page -> !page.isLost() && !nowhere.contains(page));
  }

  /// What is missing of these pages.
  MissingChanges missing() {
    return missing;
  }

  /// Changes when it is worth to read damaged pages again.
  int outcomes() {
    return repairs + missing.losses();
  }

  // ---- files without some values

  /// These segments are new in the log. Their files say which values are missing.
  void added(List<Segment> segments) {
    for (Segment segment : segments) {
      Segment.Stored stored = segment.stored();
      for (int i = 0; i < segment.writtenPages(); i++) {
        if (stored != null && segment.index().isLost(i)) {
          ChangeId first = new ChangeId(segment.index().revision(i), segment.index().sub(i));
          StateFile file = stored.part().file();
          DamagedPage damage =
              new DamagedPage(
                  new DamagedPage.Id(file, i),
                  new DamagedSnapshotException(
                      file.toString(),
                      segment.index().offset(i),
                      "this page was missing when the file was written"),
                  missing.lost().containsKey(first));
          damages.put(damage.id, damage);
          found.add(damage);
        }
      }
    }
  }

  /// Another member needs this file. If values in it are missing, the rest is written to another
  /// file. It is not known yet whether they are lost: that may depend on this very member.
  void rewrite(String file) {
    record(segment -> segment.isIn(file));
  }

  /// Records that they are missing, so that a restart does not have them again either.
  @Override
  public void nobodyHas(Set<DamagedPage> pages) {
    Map<StateFile, Segment> segments = segmentsByFile();
    Map<DamagedPage, Segment> toRead = new LinkedHashMap<>();
    for (DamagedPage page : pages) {
      Segment segment = segments.get(page.id.file());
      if (segment != null && !page.isRecorded) {
        toRead.put(page, segment);
      } else if (segment != null && page.isAnyRecovered()) {
        log.replaceFile(segment); // by one with what has arrived since it was written
      }
    }
    if (!toRead.isEmpty()) {
      files.background(() -> readAgain(toRead), this::wereRead);
      if (!toRead.keySet().stream().allMatch(page -> page.areOthersFound)) {
        log.findAllDamage();
      }
    }
  }

  /// All files were read.
  void allFound() {
    damages.values().forEach(page -> page.areOthersFound = true);
  }

  private static Map<DamagedPage, Optional<Page>> readAgain(Map<DamagedPage, Segment> pages) {
    Map<DamagedPage, Optional<Page>> read = new LinkedHashMap<>();
    pages.forEach((page, segment) -> read.put(page, segment.readAgain(page.id.at())));
    return read;
  }

  private void wereRead(Map<DamagedPage, Optional<Page>> pages) {
    if (log.isClosed()) {
      return;
    }
    Set<DamagedPage> intact = new HashSet<>();
    pages.forEach((page, read) -> {
      if (read.isPresent()) {
        page.found(read.get());
        intact.add(page);
      } else {
        page.readInVain();
        if (page.isUnreadable() && !files.isOnlyCopy()) {
          toRecord.add(page.id.file());
        }
      }
    });
    missing.areHere(intact); // at once: after an outage of the disk there may be many
    repair();
    record();
  }

  private void record() {
    if (!toRecord.isEmpty()) {
      record(segment -> toRecord.contains(Objects.requireNonNull(segment.stored()).part().file()));
    }
  }

  /// Writes what is left of some segments to other files, which say what is missing. Pages stay
  /// damaged of which another member may have something.
  private void record(Predicate<Segment> isToRecord) {
    Set<DamagedPage> elsewhere = missing.maybeElsewhere();
    Map<StateFile, Segment> segments = segmentsByFile();
    for (DamagedPage damage : incomplete) {
      Segment segment = segments.get(damage.id.file());
      boolean isMissing =
          !damage.isComplete() && damage.isUnreadable() && !elsewhere.contains(damage);
      if (isMissing && segment != null && isToRecord.test(segment)) {
        damage.mayBeRecorded = segment.isSealed();
        log.replaceFile(segment);
      }
    }
  }

  /// What the files without missing values get of these pages, in order.
  Map<DamagedPage.Id, List<DamagedPage.Remnant>> remnants() {
    Map<DamagedPage.Id, List<DamagedPage.Remnant>> remnants = new LinkedHashMap<>();
    for (DamagedPage damage : incomplete) {
      if (damage.mayBeRecorded) {
        remnants.put(damage.id, damage.remnants());
      }
    }
    return remnants;
  }

  // ---- the repair

  void proceed(KeyTree keys) {
    if (damages.isEmpty() || log.isClosed()) {
      return;
    }
    if (!found.isEmpty() && !isSearching) {
      search(keys);
    }
    if (missing.removeObsolete(keys)) {
      repair();
    }
  }

  private void search(KeyTree keys) {
    Map<StateFile, Segment> segments = segmentsByFile();
    Map<DamagedPage.Id, DamagedPage> pages = new LinkedHashMap<>();
    for (DamagedPage next = found.poll(); next != null; next = found.poll()) {
      Segment segment = segments.get(next.id.file());
      if (segment == null) {
        damages.remove(next.id); // only earlier views have it
        continue;
      }

      next.found(segment.inMemoryIfThere(next.id.at()));
      pages.put(next.id, next);
    }
    if (pages.isEmpty()) {
      return;
    }
    isSearching = true;
    LogView view = log.view();
    KeyTreeView present = keys.view();
    long number = present.number();
    keys.copies().hold(number);
    files.background(
        () -> missing.divide(neededVersions(view, present, pages)),
        more -> {
          keys.copies().release(number);
          isSearching = false;
          if (!log.isClosed()) {
            log.forgetCached(); // only the damaged page may say which of its values are left
            missing.add(more);
            incomplete.addAll(pages.values());
            pages.values().forEach(DamagedPage::updateIsLost);
            repair();
            files.fetch(missing);
          }
        });
  }

  /// Goes through all keys. Versions that are cached are recovered instead.
  private static Map<DamagedPage, List<Version>> neededVersions(
      LogView log, KeyTreeView keys, Map<DamagedPage.Id, DamagedPage> pages) {
    Map<DamagedPage, List<Version>> needed = new LinkedHashMap<>();
    pages.values().forEach(damage -> needed.put(damage, new ArrayList<>()));
    CopyRateLimit.Copy pace = CopyRateLimit.UNSHARED.begin(Kind.REPAIR, Long.MAX_VALUE);
    keys.visit(
        Bytes.EMPTY,
        Bytes.EMPTY,
        newest -> {
          for (int i = 0; i <= newest.age(); i++) {
            Version version = newest.at(i);
            DamagedPage damage = pages.get(page(log, version));
            if (damage != null && !damage.isInMemory()) {
              LoggedChange cached = log.cached().find(version.revision(), version.sub());
              if (cached == null) {
                needed.computeIfAbsent(damage, _ -> new ArrayList<>()).add(version);
              } else {
                damage.recover(version, cached.kv());
              }
            }
          }
          pace.await(0);
          return true;
        });
    return needed;
  }

  private static DamagedPage.@Nullable Id page(LogView log, Version version) {
    if (log.segments().isEmpty() || log.findInOpenPage(version.revision(), version.sub()) != null) {
      return null;
    }
    int at = log.segment(version.revision(), version.sub());
    Segment segment = log.segments().get(at);
    return segment.stored() == null
        ? null
        : segment.pageId(segment.find(version.revision(), version.sub(), log.count(at)));
  }

  private Map<StateFile, Segment> segmentsByFile() {
    Map<StateFile, Segment> segments = new LinkedHashMap<>();
    for (Segment segment : log.segments()) {
      Segment.Stored stored = segment.stored();
      if (stored != null) {
        segments.put(stored.part().file(), segment);
      }
    }
    return segments;
  }

  /// Repairs what has waited for the rest of its file, at once: a command that needs it is tried
  /// again after this, and maybe not after the next maintenance.
  void fileWritten() {
    if (!incomplete.isEmpty()) {
      repair();
      record();
    }
  }

  /// The log does not need some files any more.
  void filesReplaced() {
    if (!damages.isEmpty()) {
      Map<StateFile, Segment> segments = segmentsByFile();
      damages.keySet().removeIf(page -> !segments.containsKey(page.file()));
      toRecord.retainAll(segments.keySet());
    }
  }

  @Override
  public void changed() {
    if (!log.isClosed()) {
      repair();
    }
  }

  /// Replaces the pages of which nothing is missing.
  private void repair() {
    Map<StateFile, Segment> segments = segmentsByFile();
    Map<StateFile, Map<Integer, Page>> pages = new LinkedHashMap<>();
    Set<DamagedPage> replaced = new HashSet<>();
    incomplete.removeIf(damage -> {
      Segment segment = segments.get(damage.id.file());
      if (segment == null) {
        replaced.add(damage);
        return true;
      }
      if (!segment.isSealed()) {
        log.finish(segment);
      }
      boolean isRepaired = damage.isComplete() && segment.isSealed();
      if (isRepaired) {
        pages
            .computeIfAbsent(damage.id.file(), _ -> new LinkedHashMap<>())
            .put(damage.id.at(), damage.repaired());
      }
      return isRepaired;
    });
    pages.forEach((file, ofFile) -> {
      repaired.addAndGet(ofFile.size());
      repairs++;
      log.repair(Objects.requireNonNull(segments.get(file)), ofFile);
    });
    missing.removePages(replaced);
    missing.publish();
  }
}
