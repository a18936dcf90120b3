package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.LogRecord;
import java.util.List;

/// The log of one group as far as it was read. Each protocol has its own records.
public sealed interface GroupLog permits RaftGroupLog, PaxosGroupLog {
  /// Where the entries are in the node's log.
  EntryIndex index();

  /// The entries after the returned one, up to `evicted`, can be read from the disk. The group's
  /// first entry is not among them: it may have been dropped so that new members begin with a
  /// snapshot.
  default long readableAfter(long evicted) {
    return Math.max(Math.min(1, evicted), evicted - index().countBackFrom(evicted, Long.MAX_VALUE));
  }

  /// The last entry in the records.
  long lastIndex();

  /// The log goes on from each snapshot that reaches this entry.
  long baseIndex();

  /// The last configuration after [#baseIndex], or an earlier one that the records still have.
  LoggedMembers lastMembers();

  /// Whether entries are missing, because the log continues from a later snapshot than the one that
  /// is there.
  boolean hasGap();

  /// The configuration in the snapshot, and those in the entries after it.
  List<Configuration> configurations();

  /// Creates an engine of this kind that continues from here.
  ///
  /// @throws IllegalStateException if another kind of engine has written this log
  Engine start(NodeId self, EngineKind wanted, EngineOptions options, ForgottenLog forgotten);

  /// The same, to inspect the log: the engine does not know of a log that was forgotten before it.
  default Engine start(NodeId self, EngineKind wanted, EngineOptions options) {
    return start(self, wanted, options, ForgottenLog.NONE);
  }

  /// What has to be written before anything else, if the log does not lead to the snapshot: that it
  /// is void. Otherwise the next start would read its entries again.
  List<LogRecord> newBeginning(RecordCodec codec);

  /// The highest epoch in which this node has given a vote or promise.
  Engine.Epoch epoch();

  /// The engine that writes this log.
  EngineKind kind();

  /// How far this log reaches.
  GroupExtent extent();

  /// The entries after the snapshot, whether they are known to be decided or not.
  List<Content> contents();

  /// The records that make this node the only member of the group, decide all entries that it has,
  /// and add these commands after them.
  List<LogRecord> asOnlyMember(RecordCodec codec, NodeId self, List<Content> commands);

  static IllegalStateException foundedTwice(long group) {
    return new IllegalStateException("the log founds group %d twice".formatted(group));
  }

  /// A group keeps the engine that it was founded with.
  static IllegalStateException foreign(long group, EngineKind writer, EngineKind wanted) {
    return new IllegalStateException(
        "the log of group %d was written by engine %s, but %s is configured: the engine of a group cannot change"
            .formatted(group, writer, wanted));
  }
}
