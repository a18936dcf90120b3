package io.quorate.protocol.raft;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Content;
import io.quorate.protocol.EvictedEntries;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.leadership.ConfigurationHistory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The log of one server, from the first entry after its base to the last.
///
/// ```
/// base <= evicted <= reported <= commit ... last
///         evicted <= durable <= written <= last
/// ```
///
/// Evicted entries are only on the disk. Entries that a snapshot covers are dropped, which moves
/// the base ([#compact]). When a snapshot of another server replaces entries that this log lacks,
/// the log starts anew after it ([#restartAt]).
///
/// Entries are *written* when they were handed out as part of a write, and *durable* when that
/// write is complete. A completion names its write, not an index: if the entries of the write were
/// replaced meanwhile, it says nothing about the entries that took their place. Committed entries
/// are never replaced.
final class RaftLog {
  private record WriteInFlight(long number, long lastIndex) {}

  private final EvictedEntries evicted;

  /// The entries after the evicted ones.
  private final ArrayList<Entry> entries;

  private final ConfigurationHistory configurations;
  private final ArrayDeque<WriteInFlight> inFlight = new ArrayDeque<>();
  private long written;
  private long durable;
  private long commit;
  private long reported;

  /// A snapshot covers everything up to here; never before the base.
  private long covered;

  /// @param snapshot what it covers is committed and applied already
  RaftLog(EntryId base, SnapshotHead snapshot, List<Entry> durableEntries) {
    this(new EvictedEntries(base.index(), base.term()), snapshot, durableEntries);
  }

  /// @param evicted the entries before `durableEntries`; the snapshot covers them
  RaftLog(EvictedEntries evicted, SnapshotHead snapshot, List<Entry> durableEntries) {
    this.evicted = evicted;
    this.entries = new ArrayList<>(durableEntries);
    this.configurations = new ConfigurationHistory(snapshot.index(), snapshot.configuration());
    durableEntries.forEach(this::followConfiguration);
    long expected = evicted.last();
    for (Entry entry : durableEntries) {
      InvariantViolation.unless(
          entry.index() == ++expected, "entry %s is at index %d of the log", entry, expected);
    }
    written = lastIndex();
    durable = lastIndex();
    commit = snapshot.index();
    reported = snapshot.index();
    covered = snapshot.index();
    InvariantViolation.unless(
        evicted.last() <= snapshot.index() && snapshot.index() <= lastIndex(),
        "a log from %s to %s does not reach from the snapshot at %d",
        base(),
        last(),
        snapshot.index());
  }

  EntryId base() {
    return idAt(evicted.base());
  }

  long baseIndex() {
    return evicted.base();
  }

  /// The entry before the first one in memory.
  long evicted() {
    return evicted.last();
  }

  EntryId last() {
    return idAt(lastIndex());
  }

  long lastIndex() {
    return evicted.last() + entries.size();
  }

  long durable() {
    return durable;
  }

  long commit() {
    return commit;
  }

  /// Whether this log equals every log that holds the entry of this id, up to that entry (§5.3, the
  /// log matching property). Entries that a snapshot covers are committed and therefore equal
  /// everywhere, except perhaps in the log of a deposed leader that does not know yet that it is
  /// deposed.
  boolean agreesAt(EntryId id) {
    return id.index() < covered || (id.index() <= lastIndex() && termAt(id.index()) == id.term());
  }

  /// The term at an index from the base to the last.
  long termAt(long index) {
    return index <= evicted.last() ? evicted.epochAt(index) : entry(index).term();
  }

  EntryId idAt(long index) {
    return new EntryId(termAt(index), index);
  }

  /// The last entry at or before `index` whose term is at most `term`. No later entry can be equal
  /// in a log that holds an entry of `term` at `index`. Never before the base.
  EntryId lastAtMost(long index, long term) {
    long candidate = Math.min(index, lastIndex());
    while (candidate > baseIndex() && termAt(candidate) > term) {
      candidate--;
    }
    return idAt(Math.max(candidate, baseIndex()));
  }

  /// The configurations in this log. The last one is in force, committed or not (Raft §6). Only
  /// that one may be uncommitted anywhere: no leader appends a configuration before the previous
  /// one is committed.
  ConfigurationHistory configurations() {
    return configurations;
  }

  /// Configurations that the snapshot covers are part of it already.
  private void followConfiguration(Entry entry) {
    if (entry.content() instanceof Content.Membership(_, var configuration)
        && entry.index() > configurations.inForce().index()) {
      configurations.add(entry.index(), configuration);
    }
  }

  /// Entries from `index` on that fit into `bytes`; at least one, if there is one. None is evicted.
  List<Entry> from(long index, long bytes) {
    return prefix(entries.subList(position(index), entries.size()), bytes);
  }

  /// The first of these entries that fit into `bytes`; at least one, if there is one.
  static List<Entry> prefix(List<Entry> all, long bytes) {
    int end = 0;
    long taken = 0;
    while (end < all.size()) {
      taken += all.get(end).content().size();
      if (end > 0 && taken > bytes) {
        break;
      }
      end++;
    }
    return List.copyOf(all.subList(0, end));
  }

  /// Adds an entry to a leader's own log (Raft §5.3, leader append-only).
  void append(long term, Content content) {
    add(new Entry(term, lastIndex() + 1, content));
  }

  /// Takes over entries from the leader; they follow an entry that this log contains. An entry of
  /// another term is replaced, together with all that follow it (Raft §5.3); equal entries stay.
  /// Entries that a snapshot covers are never replaced: they may have been committed in a later
  /// term than the sender's.
  void accept(List<Entry> sent) {
    for (Entry entry : sent) {
      if (entry.index() <= lastIndex()) {
        if (entry.index() <= covered || termAt(entry.index()) == entry.term()) {
          continue;
        }
        truncateFrom(entry.index());
      }
      if (entry.index() != lastIndex() + 1) {
        throw new InvariantViolation("entry %s does not follow %s".formatted(entry, last()));
      }
      add(entry);
    }
  }

  private void add(Entry entry) {
    entries.add(entry);
    followConfiguration(entry);
  }

  private void truncateFrom(long index) {
    InvariantViolation.unless(
        index > commit, "cannot replace entry %d: the log is committed up to %d", index, commit);
    entries.subList(position(index), entries.size()).clear();
    configurations.truncateFrom(index);
    written = Math.min(written, index - 1);
    durable = Math.min(durable, index - 1);
    List<WriteInFlight> voided =
        inFlight.stream()
            .map(write -> new WriteInFlight(write.number, Math.min(write.lastIndex, index - 1)))
            .toList();
    inFlight.clear();
    inFlight.addAll(voided);
  }

  /// Drops the entries up to `index`, which a durable snapshot covers, except the last
  /// `keptEntries` of them.
  void compact(long index, long keptEntries) {
    InvariantViolation.unless(
        index <= Math.min(reported, durable),
        "a snapshot reaches %d, but only %d was reported and %d is durable",
        index,
        reported,
        durable);
    covered = Math.max(covered, index);
    long end = index - keptEntries;
    if (end > baseIndex()) {
      evict(end);
      evicted.dropUpTo(end);
    }
  }

  /// See [io.quorate.protocol.Engine#evict].
  void evict(long index) {
    long end = Math.min(index, Math.min(reported, durable));
    if (end > evicted.last()) {
      List<Entry> first = entries.subList(0, position(end + 1));
      for (Entry entry : first) {
        evicted.extendTo(entry.index(), entry.term());
      }
      first.clear();
    }
  }

  /// Drops all entries. The log starts anew after this snapshot.
  void restartAt(SnapshotHead snapshot) {
    EntryId id = EntryId.endOf(snapshot);
    InvariantViolation.unless(
        id.index() > commit, "a snapshot at %s for a log committed up to %d", id, commit);
    evicted.restartAt(id.index(), id.term());
    entries.clear();
    configurations.restartAt(id.index(), snapshot.configuration());
    inFlight.clear();
    written = id.index();
    durable = id.index();
    commit = id.index();
    reported = id.index();
    covered = id.index();
  }

  boolean hasUnwritten() {
    return written < lastIndex();
  }

  /// Hands out the entries that were not written yet, as part of the write of this number.
  List<Entry> write(long number) {
    List<Entry> unwritten = range(written + 1, lastIndex() + 1);
    written = lastIndex();
    inFlight.add(new WriteInFlight(number, written));
    return unwritten;
  }

  /// All writes up to this number are durable.
  void persisted(long number) {
    while (!inFlight.isEmpty() && inFlight.peek().number <= number) {
      durable = Math.max(durable, inFlight.remove().lastIndex);
    }
  }

  /// Raises the commit index; it never decreases.
  void commitTo(long index) {
    InvariantViolation.unless(
        index <= lastIndex(), "commit index %d is beyond the log's end at %s", index, last());
    commit = Math.max(commit, index);
  }

  /// A snapshot of another server ends with an entry that this log contains.
  void commitBySnapshot(long index) {
    commitTo(index);
    covered = Math.max(covered, index);
  }

  boolean hasUnreported() {
    return reported < commit;
  }

  long firstUnreported() {
    return reported + 1;
  }

  /// Hands out, once, what was committed since the last call.
  List<Content> report() {
    List<Content> contents = new ArrayList<>((int) (commit - reported));
    for (long index = reported + 1; index <= commit; index++) {
      contents.add(entry(index).content());
    }
    reported = commit;
    return contents;
  }

  private Entry entry(long index) {
    return entries.get(position(index));
  }

  private int position(long index) {
    return Math.toIntExact(index - evicted.last() - 1);
  }

  private List<Entry> range(long fromInclusive, long toExclusive) {
    return List.copyOf(entries.subList(position(fromInclusive), position(toExclusive)));
  }
}
