package io.quorate.runtime.codec;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.raft.RaftWrite;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The end of a group's log on one node, to compare it with those of other nodes.
///
/// @param epoch the highest in which the node has accepted an entry
/// @param completeIndex the log has all entries up to here, as the leader of `epoch` had them
public record LogEnd(
    EngineName engine,
    Engine.Epoch epoch,
    long commitIndex,
    long completeIndex,
    long lastIndex,
    Configuration members) {
  /// Takes time in proportion to the entries in memory.
  public static LogEnd of(EngineName name, Engine engine) {
    Engine.Status status = engine.status();
    long last = status.lastIndex();
    if (last == status.baseIndex()) {
      long epoch = engine.snapshotHead(last).map(SnapshotHead::epoch).orElse(0L);
      return new LogEnd(name, new Engine.Epoch(epoch), last, last, last, status.configuration());
    }
    Write log = engine.retainedLog();
    return log instanceof RaftWrite raft ? of(raft, status) : of((MultiPaxosWrite) log, status);
  }

  private static LogEnd of(RaftWrite log, Engine.Status status) {
    Engine.Epoch epoch = new Engine.Epoch(log.entries().getLast().term());
    return new LogEnd(
        EngineName.RAFT,
        epoch,
        status.commitIndex(),
        status.lastIndex(),
        status.lastIndex(),
        status.configuration());
  }

  private static LogEnd of(MultiPaxosWrite log, Engine.Status status) {
    Map<Long, Engine.Epoch> ballots = new TreeMap<>();
    for (MultiPaxosRecord record : log.records()) {
      if (record instanceof MultiPaxosRecord.AcceptedValues(var values)) {
        values.forEach(each ->
            ballots.put(
                each.slot(), new Engine.Epoch(each.ballot().round(), each.ballot().node())));
      }
    }
    Engine.Epoch epoch = Collections.max(ballots.values());
    long complete = status.commitIndex();
    while (epoch.equals(ballots.get(complete + 1))) {
      complete++;
    }
    return new LogEnd(
        EngineName.MULTI_PAXOS,
        epoch,
        status.commitIndex(),
        complete,
        status.lastIndex(),
        status.configuration());
  }

  /// Whether this log has all entries of the other one that may be committed. With Raft, an entry
  /// of a later term follows all that were committed before it (§5.4).
  public boolean covers(LogEnd other) {
    int order = epoch.compareTo(other.epoch);
    return commitIndex >= other.lastIndex
        || (order > 0 && engine == EngineName.RAFT)
        || (order >= 0 && completeIndex >= other.lastIndex);
  }
}
