package io.quorate.runtime.node;

import io.quorate.protocol.Engine;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.ClusterUpgrade;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.replica.Replica;
import io.quorate.runtime.version.Format;
import io.quorate.wal.LogRecord;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Stores the commit indexes of a node's replicas in its log, so that a restarted replica reaches
/// its former state without a leader.
///
/// Nothing waits for these records. They join the next batch, and get one of their own only if the
/// node writes nothing for an election timeout, or stops. A record follows the entries that it
/// covers, so neither a torn write nor the deletion of old segments separates them.
///
/// Owned by the node's thread.
final class CommitIndexes {
  /// The first version of [Format#LOG_RECORDS] with Raft's commit index.
  private static final int FORMAT = 2;

  private final NodeContext context;
  private final Writes writes;
  private final RecordCodec codec;
  private final ClusterUpgrade upgrade;
  private final SequencedSet<Replica<?, ?>> unwritten = new LinkedHashSet<>();
  private boolean isFormatAllowed;
  private long writeAt = Long.MAX_VALUE;

  CommitIndexes(NodeContext context, NodeLog log, ClusterUpgrade upgrade) {
    this.context = context;
    this.writes = log.writes();
    this.codec = log.codec();
    this.upgrade = upgrade;
  }

  /// A replica has made a step, and has added the entries of that step to the batch.
  void stepped(Replica<?, ?> replica, Engine.Status before, Engine.Status after) {
    boolean hasChanged =
        after.commitIndex() > before.commitIndex()
            || after.configurationIndex() != before.configurationIndex();
    if (hasChanged && replica.isHosted()) {
      unwritten.add(replica);
    }
  }

  /// A replica's entries were added to the batch once more, so that older segments can go.
  void writtenAgain(Replica<?, ?> replica) {
    unwritten.add(replica);
  }

  void dropped(Replica<?, ?> replica) {
    unwritten.remove(replica);
  }

  /// To be called at the end of each run, before its batch is submitted.
  ///
  /// @return when to call again at the latest
  long run(long now) {
    if (!hasUnwritten()) {
      writeAt = Long.MAX_VALUE;
    } else if (writes.hasBatch() || writeAt <= now) {
      addToBatch();
    } else if (writeAt == Long.MAX_VALUE) {
      writeAt = now + context.electionTimeoutNanos();
    }
    return writeAt;
  }

  /// Whether there is something to write that the cluster version allows.
  boolean hasUnwritten() {
    isFormatAllowed = isFormatAllowed || Format.LOG_RECORDS.newestAt(upgrade.version()) >= FORMAT;
    return isFormatAllowed && !unwritten.isEmpty();
  }

  /// False for a group that has removed this node. If it is started to be added again, it must not
  /// apply that removal by itself, and stop.
  boolean isStoredFor(Replica<?, ?> replica) {
    return replica.status().engine().configuration().isMember(context.self());
  }

  void addToBatch() {
    while (!unwritten.isEmpty()) {
      Replica<?, ?> replica = unwritten.removeFirst();
      if (isStoredFor(replica)) {
        writes.add(encode(replica, replica.status().engine()));
      }
    }
    writeAt = Long.MAX_VALUE;
  }

  private LogRecord encode(Replica<?, ?> replica, Engine.Status status) {
    return switch (replica.kind()) {
      case EngineKind.Raft _ -> codec.encodeRaftCommit(replica.group(), status.commitIndex());
      case EngineKind.MultiPaxos _ ->
          codec.encode(
              replica.group(),
              new MultiPaxosRecord.Chosen(
                  status.commitIndex(), status.configurationIndex(), false));
    };
  }
}
