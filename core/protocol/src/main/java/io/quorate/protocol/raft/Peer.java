package io.quorate.protocol.raft;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.leadership.FollowerProgress;
import io.quorate.protocol.raft.Progress.Asking;
import io.quorate.protocol.raft.Progress.Installing;
import io.quorate.protocol.raft.Progress.Probing;
import io.quorate.protocol.raft.Progress.Replicating;
import io.quorate.protocol.raft.RaftMessage.AppendEntries;
import io.quorate.protocol.raft.RaftMessage.Committed;
import io.quorate.protocol.raft.RaftMessage.InstallSnapshot;
import java.util.List;

/// A leader's view of one other server. It makes that server's log equal to the leader's.
final class Peer implements FollowerProgress {
  private final NodeId id;
  private final Raft raft;
  private final Leader leader;
  private Progress progress;
  private long match;
  private long matchAtHeartbeat;
  private boolean mayRetransmit;
  private long commitSent;
  private long round;

  /// Evicted entries were requested since the last heartbeat.
  private boolean awaitsRead;

  /// The server votes for no other until then. The possible clock drift is subtracted already.
  private long leaseUntil = Long.MIN_VALUE;

  Peer(NodeId id, Raft raft, Leader leader) {
    this.id = id;
    this.raft = raft;
    this.leader = leader;
    this.progress = new Probing(raft.log().lastIndex() + 1);
  }

  @Override
  public NodeId id() {
    return id;
  }

  @Override
  public long match() {
    return match;
  }

  @Override
  public long round() {
    return round;
  }

  long leaseUntil() {
    return leaseUntil;
  }

  void extendLease(long until) {
    leaseUntil = Math.max(leaseUntil, until);
  }

  @Override
  public boolean knowsCommitted(long index) {
    return Math.min(match, commitSent) >= index;
  }

  void accepted(long acceptedMatch) {
    match = Math.max(match, acceptedMatch);
    switch (progress) {
      case Probing _ -> progress = new Replicating(match + 1);
      case Installing installing -> {
        if (match >= installing.atLeast()) {
          progress = new Replicating(match + 1);
        }
      }
      case Replicating replicating -> replicating.acknowledged(match);
    }
    compacted();
  }

  /// The leader's log may have dropped the entries to send next.
  void compacted() {
    long base = raft.log().baseIndex();
    if (progress.next() <= base && !(progress instanceof Installing)) {
      progress = new Installing(base);
    }
  }

  /// The peer does not hold `previous`. Its hint is the last of its entries that may be in the
  /// leader's log. From that the leader computes the last of its own entries that may be in the
  /// peer's log, and tries that next. So each round trip skips a whole term. If the entry lies
  /// before the base of the leader's log, the peer needs a snapshot.
  void rejected(EntryId previous, EntryId hint) {
    boolean stale =
        switch (progress) {
          case Probing probing -> previous.index() != probing.next() - 1;
          case Replicating _ -> previous.index() <= match;
          case Installing _ -> true;
        };
    if (stale) {
      return;
    }
    RaftLog log = raft.log();
    if (previous.index() <= log.base().index() || hint.index() < log.base().index()) {
      progress = new Installing(log.base().index());
    } else {
      long common = log.lastAtMost(hint.index(), hint.term()).index();
      progress = new Probing(Math.max(match, common) + 1);
    }
  }

  /// Heartbeats for reads do not count: there may be thousands of them while a disk is busy with
  /// what would be sent again.
  @Override
  public void heartbeatSent(long sentRound) {
    matchAtHeartbeat = match;
    mayRetransmit = true;
  }

  void answeredHeartbeat(long answeredRound) {
    round = Math.max(round, answeredRound);
    if (mayRetransmit) {
      mayRetransmit = false;
      awaitsRead = false;
      retransmit();
    }
  }

  /// The peer answers heartbeats but has acknowledged nothing new, so messages may be lost. Or they
  /// are still under way: heartbeats overtake them on a slow connection, and more copies of the
  /// entries would make it slower. So a probe is sent again without entries. In a pipeline an empty
  /// AppendEntries asks whether everything has arrived.
  private void retransmit() {
    switch (progress) {
      case Asking asking -> asking.askAgain();
      case Replicating replicating -> {
        if (match < replicating.next() - 1 && match == matchAtHeartbeat) {
          append(replicating.next(), List.of());
        }
      }
    }
  }

  /// Sends new entries as far as the window allows, and the commit index if the peer does not know
  /// it yet.
  @Override
  public void replicate() {
    switch (progress) {
      case Probing probing -> {
        if (probing.mayAsk()) {
          append(probing.next(), probing.repeats() || isNextEvicted() ? List.of() : nextEntries());
          probing.asked();
        }
      }
      case Replicating replicating -> pipeline(replicating);
      case Installing installing -> {
        if (installing.mayAsk()) {
          NodeId source = leader.snapshotSourceFor(id, installing.atLeast());
          raft.send(id, new InstallSnapshot(raft.term(), source, installing.atLeast()));
          installing.asked();
        }
      }
    }
  }

  private void pipeline(Replicating replicating) {
    while (replicating.next() <= raft.log().lastIndex()
        && replicating.hasRoom(raft.options().windowBytes())) {
      if (isNextEvicted()) {
        requestRead();
        break;
      }
      send(replicating, nextEntries());
    }
    long committed = Math.min(raft.log().commit(), replicating.next() - 1);
    if (commitSent < committed) {
      raft.send(id, new Committed(raft.term(), raft.log().idAt(committed)));
      commitSent = committed;
    }
  }

  private void send(Replicating replicating, List<Entry> entries) {
    append(replicating.next(), entries);
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.content().size();
    }
    replicating.sent(entries.getLast().index(), bytes);
  }

  private boolean isNextEvicted() {
    return progress.next() <= raft.log().evicted();
  }

  private void requestRead() {
    if (!awaitsRead) {
      awaitsRead = true;
      raft.effects().emit(new Event.EntriesNeeded(id, progress.next()));
    }
  }

  /// Sends entries that were read from the disk, if they are still the next ones.
  void entriesRead(List<Entry> read) {
    awaitsRead = false;
    if (progress instanceof Replicating replicating
        && replicating.next() == read.getFirst().index()) {
      for (Entry entry : read) {
        if (entry.term() != raft.log().termAt(entry.index())) {
          throw new InvariantViolation(
              "the disk has entry %s instead of %s"
                  .formatted(entry.id(), raft.log().idAt(entry.index())));
        }
      }
      for (List<Entry> rest = read; !rest.isEmpty(); ) {
        List<Entry> message = RaftLog.prefix(rest, raft.options().maxMessageBytes());
        send(replicating, message);
        rest = rest.subList(message.size(), rest.size());
      }
    }
  }

  private List<Entry> nextEntries() {
    return raft.log().from(progress.next(), raft.options().maxMessageBytes());
  }

  private void append(long next, List<Entry> entries) {
    long commit = raft.log().commit();
    raft.send(id, new AppendEntries(raft.term(), raft.log().idAt(next - 1), entries, commit));
    commitSent = Math.min(commit, next - 1 + entries.size());
  }
}
