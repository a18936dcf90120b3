package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.Version;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.StateFiles;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The changes that are missing here because their pages are damaged, and how to get them from the
/// other members. A missing file counts as one page, so they are asked for a limited number at a
/// time ([Batch]).
///
/// What nobody has is lost when each member has recorded in its files that it is missing. Otherwise
/// a disk that can read a page again after a restart would give its member another state than the
/// others have.
///
/// Owned by the node's thread.
@SuppressWarnings("deprecation") // a part of MissingParts is deprecated for users only
final class MissingChanges implements StateFiles.MissingParts {
  private static final int NAMED_KEYS_MAX = 10;

  /// After so many missing versions the others wait for the next turn to be compared with the keys.
  private static final int CHECKED_AT_A_TIME = 1000;

  /// Follows what becomes of the missing changes.
  interface Listener {
    /// Some changes are here again, or not needed any more, or lost.
    void changed();

    /// No member has these changes at present.
    void nobodyHas(Set<DamagedPage> pages);
  }

  /// @param version as the keys have it
  private record Missing(DamagedPage page, Version version) {}

  /// Missing versions that the other members are asked for at once. They stay together: a member
  /// that lacks them says so for good only when it is asked again for the same ones.
  static final class Batch {
    private final Map<ChangeId, Missing> missing = new LinkedHashMap<>();
    private long bytes;

    /// A search for a long key reads files, so it is repeated only after a compaction.
    private boolean hasLongKeys;

    private boolean mayBeObsolete = true;

    /// Whether all members do without these versions.
    private boolean isLost;

    /// Whether all other members have answered that they do not have them.
    private boolean isNowhere;

    private Batch(boolean isLost) {
      this.isLost = isLost;
    }

    private boolean hasRoomFor(Version version) {
      return missing.isEmpty()
          || (missing.size() < PartQuestion.CHANGES_MAX
              && bytes + version.length() <= PartQuestion.ANSWER_BYTES_MAX);
    }

    private void add(DamagedPage page, Version version) {
      missing.put(ChangeId.of(version), new Missing(page, version));
      bytes += version.length();
      hasLongKeys |= version.hasLongKey();
      page.miss(version, isLost);
    }

    private Set<DamagedPage> pages() {
      return missing.values().stream().map(Missing::page).collect(Collectors.toSet());
    }
  }

  private final StateFiles files;
  private final Listener listener;

  /// In the order in which others are asked for them.
  private final List<Batch> batches = new ArrayList<>();

  /// The position of the next one to compare with the keys.
  private int nextChecked;

  /// What the others are asked at present.
  private Optional<Batch> asked = Optional.empty();

  private Bytes question = Bytes.EMPTY;

  /// See [#lostElsewhere].
  private long lostElsewhere = Long.MAX_VALUE;

  /// See [#lost()].
  private final Map<ChangeId, Long> lost = new ConcurrentHashMap<>();

  /// How often all that was missing of a page has turned out to be lost.
  private int losses;

  private volatile List<Bytes> lostKeys = List.of();
  private volatile List<Bytes> missingKeys = List.of();
  private volatile Set<NodeId> awaited = Set.of();
  private volatile Set<NodeId> undecided = Set.of();

  MissingChanges(StateFiles files, Listener listener) {
    this.files = files;
    this.listener = listener;
  }

  // ---- what is missing

  /// Divides what is missing of some pages into batches, in the order in which the others have it
  /// in their files. The keys know everything about a deletion. May be called by any thread, for
  /// pages that are not known otherwise yet.
  List<Batch> divide(Map<DamagedPage, List<Version>> needed) {
    needed.values().forEach(versions -> versions.sort(Comparator.comparing(ChangeId::of)));
    List<Batch> divided = new ArrayList<>();
    for (boolean isLost : new boolean[] {false, true}) {
      Batch last = new Batch(isLost);
      for (Map.Entry<DamagedPage, List<Version>> ofPage : needed.entrySet()) {
        for (Version version : ofPage.getValue()) {
          if (version.isDeletion()) {
            ofPage.getKey().recover(version, KeyValue.deletion(version.key(), version.revision()));
          } else if (lost.containsKey(ChangeId.of(version)) == isLost) {
            if (!last.hasRoomFor(version)) {
              divided.add(last);
              last = new Batch(isLost);
            }
            last.add(ofPage.getKey(), version);
          }
        }
      }
      if (!last.missing.isEmpty()) {
        divided.add(last);
      }
    }
    return divided;
  }

  /// Asks for these next.
  void add(List<Batch> more) {
    batches.addAll(0, more);
  }

  /// Another state has replaced that of the log.
  void clear() {
    batches.clear();
  }

  /// A compaction has dropped versions.
  void dropped() {
    batches.forEach(batch -> batch.mayBeObsolete = true);
  }

  /// Forgets some of the changes that the keys do not need any more.
  ///
  /// @return whether nothing is missing any more of some page
  boolean removeObsolete(KeyTree keys) {
    boolean isAnyComplete = false;
    int checked = 0;
    for (int left = batches.size(); left > 0 && checked < CHECKED_AT_A_TIME; left--) {
      nextChecked = nextChecked < batches.size() ? nextChecked : 0;
      Batch batch = batches.get(nextChecked++);
      if (!batch.hasLongKeys || batch.mayBeObsolete) {
        batch.mayBeObsolete = false;
        checked += batch.hasLongKeys ? CHECKED_AT_A_TIME : batch.missing.size();
        isAnyComplete |= removeObsolete(batch, keys);
      }
    }
    return isAnyComplete;
  }

  private boolean removeObsolete(Batch batch, KeyTree keys) {
    boolean isAnyComplete = false;
    for (Map.Entry<ChangeId, Missing> each : List.copyOf(batch.missing.entrySet())) {
      Version version = each.getValue().version;
      if (!keys.contains(version.key(), version.revision(), version.sub())) {
        lost.remove(each.getKey());
        remove(batch, each.getKey());
        isAnyComplete |= each.getValue().page.isComplete();
      }
    }
    return isAnyComplete;
  }

  private void remove(Batch batch, ChangeId id) {
    Missing known = Objects.requireNonNull(batch.missing.remove(id));
    known.page.missNoMore(known.version, batch.isLost);
    update(known.page);
  }

  /// Nothing is missing any more of these pages.
  void areHere(Set<DamagedPage> pages) {
    if (!pages.isEmpty()) {
      for (Batch batch : batches) {
        batch.missing.entrySet().stream()
            .filter(each -> pages.contains(each.getValue().page))
            .map(Map.Entry::getKey)
            .toList()
            .forEach(id -> remove(batch, id));
      }
    }
  }

  private void update(DamagedPage page) {
    losses += page.updateIsLost() ? 1 : 0;
  }

  /// These pages are in no file of the log any more.
  void removePages(Set<DamagedPage> pages) {
    if (!pages.isEmpty()) {
      batches.forEach(batch -> batch.missing.values().removeIf(each -> pages.contains(each.page)));
    }
  }

  /// Updates what other threads see.
  void publish() {
    batches.removeIf(batch -> batch.missing.isEmpty());
    boolean isOnlyCopy = files.isOnlyCopy();
    lostKeys = keys(batch -> batch.isLost || isOnlyCopy);
    missingKeys = keys(batch -> !batch.isLost && !isOnlyCopy);
  }

  private List<Bytes> keys(Predicate<Batch> condition) {
    return batches.stream()
        .filter(condition)
        .flatMap(batch -> batch.missing.values().stream())
        .map(each -> each.version.keyHead())
        .distinct()
        .limit(NAMED_KEYS_MAX)
        .toList();
  }

  /// Some keys of which nobody has a value. From any thread.
  List<Bytes> lostKeys() {
    return lostKeys;
  }

  /// Some keys whose values are being fetched. From any thread.
  List<Bytes> missingKeys() {
    return missingKeys;
  }

  /// The members that may have these values, and did not answer. From any thread.
  Set<NodeId> awaited() {
    return awaited;
  }

  /// The members that have not given up these values. From any thread.
  Set<NodeId> undecided() {
    return undecided;
  }

  /// The changes that all members do without, and since which log entry. From any thread.
  Map<ChangeId, Long> lost() {
    return lost;
  }

  int losses() {
    return losses;
  }

  /// The pages of which another member may have something that is missing here.
  Set<DamagedPage> maybeElsewhere() {
    return batches.stream()
        .filter(batch -> !batch.isLost && !batch.isNowhere)
        .flatMap(batch -> batch.pages().stream())
        .collect(Collectors.toSet());
  }

  // ---- other members

  /// What nobody has is lost, and not asked for again: each member would get it at another time,
  /// and execute other commands with it.
  @Override
  public Optional<Bytes> question() {
    asked = batches.stream().filter(batch -> !batch.isLost && !batch.missing.isEmpty()).findFirst();
    Bytes next =
        asked
            .map(batch -> new PartQuestion(List.copyOf(batch.missing.keySet())).encode())
            .orElse(Bytes.EMPTY);
    if (!next.equals(question)) {
      question = next;
      lostElsewhere = Long.MAX_VALUE;
    }
    return asked.map(_ -> next);
  }

  @Override
  public void answered(Bytes part) {
    for (LoggedChange change : changes(part)) {
      if (change.kv().key().isEmpty()) {
        lostElsewhere = Math.min(lostElsewhere, change.kv().modRevision());
      } else {
        asked.ifPresent(batch -> take(change, batch));
      }
    }
    listener.changed();
  }

  @Override
  public void answeredLate(Bytes part) {
    for (LoggedChange change : changes(part)) {
      batches.forEach(batch -> take(change, batch));
    }
    listener.changed();
  }

  private static List<LoggedChange> changes(Bytes part) {
    List<LoggedChange> changes = new ArrayList<>();
    try {
      Page.Cursor cursor = new Page(part).cursor();
      while (cursor.hasNext()) {
        changes.add(cursor.next());
      }
    } catch (IndexOutOfBoundsException _) {
      // from a member with a later release
    }
    return changes;
  }

  /// Takes a value that this batch misses. A lost one does not come back.
  private void take(LoggedChange change, Batch batch) {
    KeyValue kv = change.kv();
    ChangeId id = new ChangeId(kv.modRevision(), change.sub());
    Missing known = batch.missing.get(id);
    if (known != null && !batch.isLost && isSame(known.version, kv)) {
      known.page.recover(known.version, kv);
      remove(batch, id);
    }
  }

  /// Whether this can be the version that the keys name.
  private static boolean isSame(Version version, KeyValue kv) {
    return version.key().equals(kv.key())
        && version.length() == kv.key().length() + kv.value().length()
        && !kv.isDeletion()
        && (!version.isNewest()
            || (version.createRevision() == kv.createRevision()
                && version.version() == kv.version()
                && version.lease() == kv.lease()));
  }

  @Override
  public long lostElsewhere() {
    return lostElsewhere;
  }

  @Override
  public boolean isMissingForGood() {
    return asked.stream()
        .flatMap(batch -> batch.pages().stream())
        .allMatch(page -> page.isRecorded);
  }

  @Override
  public void lost(long since) {
    asked.ifPresent(batch -> {
      batch.missing.keySet().forEach(change -> lost.putIfAbsent(change, since));
      if (!batch.isLost) {
        batch.isLost = true;
        batch.missing.values().forEach(each -> each.page.lose());
        batch.pages().forEach(this::update);
      }
    });
    listener.changed();
  }

  @Override
  public void undecided(Collection<NodeId> members) {
    undecided = Set.copyOf(members);
  }

  /// Asks for others first from now on. If others do without the changes already, it does not
  /// matter who has not answered.
  @Override
  public void notFoundWithout(Collection<NodeId> members) {
    awaited = Set.copyOf(members);
    Optional<Batch> present = asked;
    present.ifPresent(
        batch -> batch.isNowhere = members.isEmpty() || lostElsewhere < Long.MAX_VALUE);
    notFound(false);
    present.filter(batch -> batch.isNowhere).ifPresent(batch -> listener.nobodyHas(batch.pages()));
  }

  @Override
  public void notFound(boolean isLost) {
    if (isLost) {
      lost(Long.MAX_VALUE);
    } else {
      asked.filter(batches::remove).ifPresent(batches::add);
      listener.changed();
    }
  }
}
