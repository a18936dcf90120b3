package io.quorate.simulator.world;

import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.HardState;
import io.quorate.runtime.codec.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The term, vote and log of a node, computed from its log records.
///
/// A node submits everything that it adds to its log in the same run. The submitted records
/// therefore describe its log in memory. Only entries that a snapshot covers stay here longer,
/// until the node restarts.
public final class LogState {
  private static final Rule NO_GAPS = new Rule("LogsHaveNoGaps");

  private final List<Entry> entries = new ArrayList<>();

  /// The last entry before `entries`. A snapshot covers it and everything before.
  private EntryId base;

  /// Whether no record has set the base yet.
  private boolean baseAssumed = true;

  /// Whether the log is being read at a start, and where it continued after missing entries. The
  /// segments that led there may have been deleted because a later record holds the whole log.
  private boolean recovering;

  private Optional<Long> continuedAt = Optional.empty();
  private boolean hasSkippedEntries;

  private HardState hardState = HardState.INITIAL;
  private AcceptorState acceptances = new AcceptorState();

  /// The empty log of a new group.
  LogState() {
    this(EntryId.NONE);
  }

  private LogState(EntryId covered) {
    base = covered;
  }

  /// Begins the recovery of a log, which [#finish] ends.
  ///
  /// @param covered the end of the newest snapshot; the records begin at some point before it
  static LogState recover(EntryId covered) {
    LogState state = new LogState(covered);
    state.recovering = true;
    return state;
  }

  /// An independent copy.
  public LogState copy() {
    LogState copy = new LogState(base);
    copy.baseAssumed = baseAssumed;
    copy.entries.addAll(entries);
    copy.hardState = hardState;
    copy.acceptances = acceptances.copy();
    return copy;
  }

  /// Applies a record.
  public void add(NodeRecord record) {
    switch (record) {
      case NodeRecord.RaftBase(_, var head) -> restartAt(EntryId.endOf(head));
      case NodeRecord.RaftHardState(_, var state) -> hardState = state;
      case NodeRecord.RaftEntries(_, var written) -> add(written);
      case NodeRecord.MultiPaxos(_, var paxos) -> acceptances.add(paxos);
      case NodeRecord.GroupReleased release -> add(release);
      case NodeRecord.GroupDropped _,
          NodeRecord.RaftCommit _,
          NodeRecord.OwnLineage _,
          NodeRecord.Version _,
          NodeRecord.Marks _,
          NodeRecord.RegistersCreated _,
          NodeRecord.Register _,
          NodeRecord.PeerIncarnation _,
          NodeRecord.PeerAddresses _,
          NodeRecord.TransactionCommitted _,
          NodeRecord.TransactionEnded _,
          NodeRecord.CommitsComplete _ -> {}
    }
  }

  private void add(NodeRecord.GroupReleased release) {
    if (!release.hasReturned()) {
      restartAt(EntryId.NONE);
      acceptances = new AcceptorState();
    }
    long epoch = release.forgotten().nextEpoch();
    if (hardState.term() < epoch) {
      hardState = new HardState(epoch, Optional.empty());
    }
    if (acceptances.promised().round() < epoch) {
      acceptances.add(new MultiPaxosRecord.Promised(new Ballot(epoch, Ballot.NONE.node())));
    }
  }

  private void add(List<Entry> written) {
    Entry first = written.getFirst();
    long kept = first.index() - base.index() - 1;
    if (kept > entries.size()) {
      continuedAt = continuedAt.or(() -> Optional.of(first.index()));
      requireNoGap();
      hasSkippedEntries = true;
      return;
    }
    continuedAt = Optional.empty();
    if (baseAssumed && first.index() <= base.index()) {
      base = first.id();
      entries.clear();
      entries.addAll(written.subList(1, written.size()));
    } else {
      entries.subList((int) kept, entries.size()).clear();
      entries.addAll(written);
    }
  }

  /// Whether its recovery has met entries that followed deleted segments.
  public boolean hasSkippedEntries() {
    return hasSkippedEntries;
  }

  private void requireNoGap() {
    NO_GAPS.require(
        recovering || continuedAt.isEmpty(),
        "a log that ends at %d continues with %d",
        lastIndex(),
        continuedAt.orElse(0L));
  }

  private void restartAt(EntryId end) {
    base = end;
    baseAssumed = false;
    continuedAt = Optional.empty();
    entries.clear();
  }

  /// Ends the recovery of a log. A log that does not reach the snapshot is discarded.
  ///
  /// @return whether the log reaches the snapshot
  boolean finish(EntryId covered) {
    recovering = false;
    requireNoGap();
    boolean leads = lastIndex() >= covered.index() && termAt(covered.index()) == covered.term();
    if (!leads) {
      restartAt(covered);
    }
    return leads;
  }

  public EntryId base() {
    return base;
  }

  public HardState hardState() {
    return hardState;
  }

  /// The state of the Multi-Paxos acceptor. With Multi-Paxos, `entries` is empty.
  public AcceptorState acceptances() {
    return acceptances;
  }

  public long lastIndex() {
    return base.index() + entries.size();
  }

  /// The last entry, or the base if there is none.
  public EntryId last() {
    return entries.isEmpty() ? base : new EntryId(entries.getLast().term(), lastIndex());
  }

  /// The term of the entry at an index from the base on; -1 after the last one.
  public long termAt(long index) {
    return index == base.index() ? base.term() : index > lastIndex() ? -1 : entry(index).term();
  }

  /// The entry at an index from the first to the last.
  public Entry entry(long index) {
    return entries.get((int) (index - base.index() - 1));
  }

  /// Whether this log contains the entry. By log matching it then contains all entries before it,
  /// too. Entries before the base are committed, so it contains them all.
  public boolean holds(EntryId id) {
    return id.index() < base.index() || termAt(id.index()) == id.term();
  }

  /// Whether both have the same term, vote and end.
  public boolean endsLike(LogState other) {
    return hardState.equals(other.hardState) && last().equals(other.last());
  }
}
