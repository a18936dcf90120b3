package io.quorate.store;

import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.Version;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A page that is damaged in its file, and what is left of it.
///
/// Owned by the node's thread, except for [#failure], [#find] and [#recover].
final class DamagedPage {
  /// There are pauses between them, which become longer.
  private static final int READS_IN_VAIN = 6;

  /// @param at the position of the page in the file
  record Id(StateFile file, int at) {}

  /// A change of a page of which a part is lost.
  ///
  /// @param change empty if it is lost
  record Remnant(long revision, int sub, Optional<LoggedChange> change) {}

  final Id id;
  private final IOException why;

  /// Whether the file itself says that this page is missing. Otherwise a restart may be able to
  /// read the page again.
  final boolean isRecorded;

  /// Whether the file may be replaced by one without the missing changes.
  boolean mayBeRecorded;

  /// Whether all files were read since this page was found.
  boolean areOthersFound;

  /// Whether all members do without what is missing.
  private volatile boolean isLost;

  private int readsInVain;

  /// The needed changes that are still missing. A missing file counts as one page, so there may be
  /// very many.
  private final Set<Version> missing = new LinkedHashSet<>();

  /// How many of them are not lost.
  private int wanted;

  private final Map<ChangeId, LoggedChange> recovered = new ConcurrentHashMap<>();

  /// The whole page, if it was still in memory.
  private volatile @Nullable Page intact;

  DamagedPage(Id id, IOException why) {
    this.id = id;
    this.why = why;
    this.isRecorded = false;
  }

  /// A page of which the file says that it is missing.
  ///
  /// @param isLost whether all members do without it
  DamagedPage(Id id, IOException why, boolean isLost) {
    this.id = id;
    this.why = why;
    this.isRecorded = true;
    this.mayBeRecorded = true;
    this.isLost = isLost;
  }

  // ---- for readers, on any thread

  /// @param isOnlyCopy whether no other member has to have the state: then everything that is
  ///   damaged is lost. That ends when there is one, which may have the value
  RuntimeException failure(boolean isOnlyCopy) {
    String message = "cannot read a stored value: " + why.getMessage();
    return isLost || isOnlyCopy
        ? new LostValueException(message, why)
        : new UnavailableValueException(message, why);
  }

  /// Returns a change that is left; null if it is not.
  @Nullable LoggedChange find(ChangeId change) {
    Page whole = intact;
    return whole == null ? recovered.get(change) : whole.find(change.revision(), change.sub());
  }

  // ---- its changes

  /// The page was read again, and is still damaged.
  void readInVain() {
    readsInVain++;
  }

  /// Whether the disk does not fail for a moment only.
  boolean isUnreadable() {
    return isRecorded || isLost || readsInVain >= READS_IN_VAIN;
  }

  /// Whether some of its changes are in memory only.
  boolean isAnyRecovered() {
    return !recovered.isEmpty();
  }

  void found(@Nullable Page whole) {
    intact = whole;
  }

  boolean isInMemory() {
    return intact != null;
  }

  /// A change is needed and missing.
  void miss(Version version, boolean isLost) {
    missing.add(version);
    wanted += isLost ? 0 : 1;
  }

  /// A change is not missing any more: it is here again, or not needed.
  void missNoMore(Version version, boolean isLost) {
    missing.remove(version);
    wanted -= isLost ? 0 : 1;
  }

  void recover(Version version, KeyValue kv) {
    recovered.put(ChangeId.of(version), LoggedChange.of(kv, version.sub(), version.replaced()));
  }

  /// All members do without one of the missing changes.
  void lose() {
    wanted--;
  }

  /// Tells readers whether all that is missing is lost.
  ///
  /// @return whether that is new
  boolean updateIsLost() {
    boolean wasLost = isLost;
    isLost = wanted == 0 && !missing.isEmpty();
    return isLost && !wasLost;
  }

  boolean isLost() {
    return isLost;
  }

  boolean isComplete() {
    return missing.isEmpty();
  }

  /// The page as it was, without what is not needed any more. To be called when it is complete.
  Page repaired() {
    Page whole = intact;
    return whole == null ? OpenPage.of(List.copyOf(recovered.values())) : whole;
  }

  /// What a file without the missing changes has of this page, in order.
  List<Remnant> remnants() {
    Stream<Remnant> left =
        recovered.values().stream()
            .map(change ->
                new Remnant(change.kv().modRevision(), change.sub(), Optional.of(change)));
    Stream<Remnant> lost =
        missing.stream()
            .map(version -> new Remnant(version.revision(), version.sub(), Optional.empty()));
    return Stream.concat(left, lost)
        .sorted(Comparator.comparingLong(Remnant::revision).thenComparingInt(Remnant::sub))
        .toList();
  }
}
