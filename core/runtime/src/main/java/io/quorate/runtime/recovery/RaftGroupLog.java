package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.EvictedEntries;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.HardState;
import io.quorate.protocol.raft.Raft;
import io.quorate.protocol.raft.RaftState;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The log of a group that Raft orders.
final class RaftGroupLog implements GroupLog {
  private final long group;
  private final SnapshotHead head;
  private final long keptBytes;

  /// What was added since entries were last forgotten.
  private long bytesAdded;

  /// Where the log begins: as a record says, or else before the first entry that is left.
  private Optional<EntryId> base = Optional.empty();

  /// The entries up to the base that are in the records, but not in memory.
  private final EvictedEntries evicted = new EvictedEntries(0, 0);

  private final EntryIndex entryIndex = new EntryIndex();
  private boolean baseIsRecorded;

  private HardState hardState = HardState.INITIAL;
  private long recordedCommit;
  private final List<Entry> entries = new ArrayList<>();

  /// The index of an entry that does not follow the ones before it. That is sound as long as a
  /// later record replaces it: the segments that led to it may have been deleted since.
  private Optional<Long> gapBefore = Optional.empty();

  /// @param head of the newest snapshot, or of the empty one that founds the group
  /// @param keptBytes so much of what the snapshot covers stays in memory, to compare disks
  RaftGroupLog(long group, SnapshotHead head, long keptBytes) {
    this.group = group;
    this.head = head;
    this.keptBytes = keptBytes;
  }

  @Override
  public EntryIndex index() {
    return entryIndex;
  }

  @Override
  public Engine.Epoch epoch() {
    return new Engine.Epoch(hardState.term());
  }

  @Override
  public EngineKind kind() {
    return new EngineKind.Raft();
  }

  @Override
  public long lastIndex() {
    return base.map(EntryId::index).orElse(0L) + entries.size();
  }

  @Override
  public long baseIndex() {
    return hasGap() ? head.index() : base.map(EntryId::index).orElse(head.index());
  }

  @Override
  public LoggedMembers lastMembers() {
    for (Entry entry : entries.reversed()) {
      if (entry.content() instanceof Content.Membership(_, var configuration)) {
        return new LoggedMembers(entry.index(), configuration);
      }
    }
    return LoggedMembers.NONE;
  }

  /// The log begins, for the first time or again.
  void begin(SnapshotHead after) {
    if (base.isPresent() && after.index() == 0) {
      throw GroupLog.foundedTwice(group);
    }
    base = Optional.of(EntryId.endOf(after));
    baseIsRecorded = true;
    evicted.restartAt(after.index(), after.epoch());
    recordedCommit = after.index();
    entries.clear();
    gapBefore = Optional.empty();
  }

  void hardState(HardState state) {
    hardState = state;
  }

  void committed(long index) {
    recordedCommit = index;
  }

  /// A snapshot may be ahead of the last record of the commit index.
  private long commitIndex() {
    return leadsToSnapshot() ? Math.max(head.index(), recordedCommit) : head.index();
  }

  void add(List<Entry> added) {
    long first = added.getFirst().index();
    if (!baseIsRecorded
        && first <= head.index()
        && first <= base.map(EntryId::index).orElse(first)) {
      beginWith(added);
      return;
    }
    if (base.isEmpty()) {
      base = Optional.of(EntryId.endOf(head));
      evicted.restartAt(head.index(), head.epoch());
    }
    long kept = first - base.get().index() - 1;
    if (kept < 0) {
      throw gap(first);
    }
    if (kept > entries.size()) {
      gapBefore = gapBefore.or(() -> Optional.of(first));
      return;
    }
    gapBefore = Optional.empty();
    entries.subList((int) kept, entries.size()).clear();
    entries.addAll(added);
    for (Entry entry : added) {
      bytesAdded += bytes(entry);
    }
    if (first <= head.index() && bytesAdded > keptBytes / 2) {
      bytesAdded = 0;
      forgetCovered();
    }
  }

  @Override
  public boolean hasGap() {
    return gapBefore.isPresent();
  }

  private static long bytes(Entry entry) {
    return entry.content().size() + (long) SnapshotOptions.ENTRY_OVERHEAD;
  }

  /// Removes entries that the snapshot covers from memory. Entries may still come that replace some
  /// of them; then the log begins with those ([#beginWith]).
  private void forgetCovered() {
    int begin = (int) (Math.min(head.index(), lastIndex()) - base.orElseThrow().index());
    for (long kept = 0; begin > 0; begin--) {
      kept += bytes(entries.get(begin - 1));
      if (kept > keptBytes / 2) {
        break;
      }
    }
    if (begin > 0) {
      base = Optional.of(entries.get(begin - 1).id());
      baseIsRecorded = false;
      entries.subList(0, begin).forEach(entry -> evicted.extendTo(entry.index(), entry.term()));
      entries.subList(0, begin).clear();
    }
  }

  private IllegalStateException gap(long first) {
    return new IllegalStateException(
        "the log of group %d has a gap: %d entries follow index %d, and the next one is %d"
            .formatted(group, entries.size(), base.orElseThrow().index(), first));
  }

  /// Older entries were deleted. Of the first entry left only the term and index are needed.
  private void beginWith(List<Entry> left) {
    gapBefore = Optional.empty();
    Entry first = left.getFirst();
    if (base.isPresent() && first.index() > evicted.base()) {
      evicted.dropBeyond(first.index() - 1);
      evicted.extendTo(first.index(), first.term());
    } else {
      evicted.restartAt(first.index(), first.term());
    }
    base = Optional.of(first.id());
    entries.clear();
    entries.addAll(left.subList(1, left.size()));
  }

  /// Whether the log contains the snapshot's last entry. If not, the log is void: the node had
  /// fetched another member's snapshot, and crashed before the log could begin again.
  private boolean leadsToSnapshot() {
    EntryId covered = EntryId.endOf(head);
    return base.isPresent() && idAt(covered.index()).filter(covered::equals).isPresent();
  }

  private Optional<EntryId> idAt(long index) {
    long position = index - base.orElseThrow().index() - 1;
    if (position == -1) {
      return base;
    }
    return position >= 0 && position < entries.size()
        ? Optional.of(entries.get((int) position).id())
        : Optional.empty();
  }

  /// @throws IllegalStateException if entries are missing
  RaftState state() {
    if (gapBefore.isPresent()) {
      throw gap(gapBefore.get());
    }
    return leadsToSnapshot()
        ? new RaftState(hardState, head, base.orElseThrow(), List.copyOf(entries))
        : new RaftState(hardState, head, EntryId.endOf(head), List.of());
  }

  @Override
  public List<Configuration> configurations() {
    List<Configuration> all = new ArrayList<>();
    all.add(head.configuration());
    for (Content content : contents()) {
      if (content instanceof Content.Membership(_, var configuration)) {
        all.add(configuration);
      }
    }
    return all;
  }

  @Override
  public GroupExtent extent() {
    return new GroupExtent(
        last().term(), last().index(), commitIndex(), configurations().getLast());
  }

  private EntryId last() {
    RaftState state = state();
    return state.entries().isEmpty() ? state.base() : state.entries().getLast().id();
  }

  @Override
  public List<Content> contents() {
    return state().entries().stream()
        .filter(entry -> entry.index() > head.index())
        .map(Entry::content)
        .toList();
  }

  @Override
  public List<LogRecord> asOnlyMember(RecordCodec codec, NodeId self, List<Content> commands) {
    long term = Math.max(hardState.term(), last().term()) + 1; // a snapshot may be ahead
    long index = last().index();
    List<Entry> added = new ArrayList<>();
    added.add(
        new Entry(
            term,
            ++index,
            new Content.Membership(RequestId.NONE, Configuration.of(List.of(self)))));
    for (Content command : commands) {
      added.add(new Entry(term, ++index, command));
    }
    List<LogRecord> records = new ArrayList<>(newBeginning(codec));
    HardState own = new HardState(term, Optional.of(self));
    records.addAll(codec.encode(group, new RaftWrite(Optional.of(own), Optional.empty(), added)));
    return records;
  }

  @Override
  public Engine start(
      NodeId self, EngineKind wanted, EngineOptions options, ForgottenLog forgotten) {
    if (wanted instanceof EngineKind.Raft) {
      return new Raft(self, options, state(), commitIndex(), forgotten, readable());
    }
    throw GroupLog.foreign(group, kind(), wanted);
  }

  @Override
  public List<LogRecord> newBeginning(RecordCodec codec) {
    return leadsToSnapshot() ? List.of() : List.of(codec.encodeBase(group, head));
  }

  private EvictedEntries readable() {
    if (!leadsToSnapshot()) {
      return new EvictedEntries(head.index(), head.epoch());
    }
    EvictedEntries readable = evicted.copy();
    readable.dropUpTo(Math.max(evicted.base(), readableAfter(evicted.last())));
    return readable;
  }
}
