package io.quorate.runtime.recovery;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxos;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosState;
import io.quorate.protocol.multipaxos.MultiPaxosStateBuilder;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.SnapshotOptions;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.List;

/// The log of a group that Multi-Paxos orders.
final class PaxosGroupLog implements GroupLog {
  private static final Value NOTHING = new Value(0, new Content.Empty());

  private final long group;
  private final SnapshotHead head;
  private final MultiPaxosStateBuilder memory;
  private final long keptBytes;
  private final EntryIndex index = new EntryIndex();

  /// Bytes that were added since values were last removed from memory.
  private long bytesAdded;

  /// @param head of the newest snapshot, or of the empty one that founds the group
  /// @param keptBytes see [RaftGroupLog]
  PaxosGroupLog(long group, SnapshotHead head, long keptBytes) {
    this.keptBytes = keptBytes;
    this.group = group;
    this.head = head;
    this.memory = new MultiPaxosStateBuilder(head);
  }

  void add(MultiPaxosRecord fact) {
    memory.add(fact);
    if (fact instanceof MultiPaxosRecord.LogStarted(var after, _)) {
      index.dropUpTo(after.index()); // other values may have been chosen there
    }
    if (fact instanceof MultiPaxosRecord.AcceptedValues(var values)
        && values.getFirst().slot() <= head.index()) {
      for (Accepted accepted : values) {
        bytesAdded += bytes(accepted);
      }
      if (bytesAdded > keptBytes / 2) {
        bytesAdded = 0;
        memory.dropCovered(PaxosGroupLog::bytes, keptBytes / 2);
      }
    }
  }

  @Override
  public long baseIndex() {
    return memory.lastMissingSlot();
  }

  @Override
  public LoggedMembers lastMembers() {
    return memory
        .lastConfiguration()
        .map(last ->
            last.value().content() instanceof Content.Membership(_, var configuration)
                ? new LoggedMembers(last.slot(), configuration)
                : LoggedMembers.NONE)
        .orElse(LoggedMembers.NONE);
  }

  @Override
  public boolean hasGap() {
    return memory.lacksChosen();
  }

  private static long bytes(Accepted accepted) {
    return accepted.value().content().size() + (long) SnapshotOptions.ENTRY_OVERHEAD;
  }

  @Override
  public EntryIndex index() {
    return index;
  }

  @Override
  public Engine.Epoch epoch() {
    Ballot promised = memory.state().promised();
    return new Engine.Epoch(promised.round(), promised.node());
  }

  @Override
  public EngineKind kind() {
    return new EngineKind.MultiPaxos();
  }

  @Override
  public long lastIndex() {
    return memory.lastSlot();
  }

  @Override
  public List<Configuration> configurations() {
    List<Configuration> all = new ArrayList<>();
    all.add(head.configuration());
    for (Accepted accepted : memory.state().accepted()) {
      if (accepted.slot() > head.index()
          && accepted.value().content() instanceof Content.Membership(_, var configuration)) {
        all.add(configuration);
      }
    }
    return all;
  }

  /// A node that was away accepts new values before it gets those that it has missed. So the epoch
  /// is that of the last value before the first gap. Of the slots after the gap only those count
  /// that have a value: then the log that lacks nothing is ahead.
  @Override
  public GroupExtent extent() {
    MultiPaxosState state = memory.state();
    long round = head.epoch();
    long beforeGap = state.chosen();
    long behindGap = 0;
    for (Accepted each : state.accepted()) {
      if (each.slot() <= beforeGap + 1) {
        beforeGap = Math.max(beforeGap, each.slot());
        round = each.ballot().round();
      } else {
        behindGap++;
      }
    }
    return new GroupExtent(
        round, beforeGap + behindGap, state.chosen(), configurations().getLast());
  }

  /// The values as a replica would apply them: gaps and void values ([Value]) are empty.
  @Override
  public List<Content> contents() {
    List<Content> contents = new ArrayList<>();
    long fence = head.epoch();
    for (Accepted each : memory.state().accepted()) {
      if (each.slot() > head.index()) {
        while (head.index() + contents.size() + 1 < each.slot()) {
          contents.add(NOTHING.content());
        }
        fence = Math.max(fence, each.value().epoch());
        contents.add((each.value().epoch() < fence ? NOTHING : each.value()).content());
      }
    }
    return contents;
  }

  /// Accepted values that are not known to be chosen become chosen, except for configurations, and
  /// gaps become empty.
  @Override
  public List<LogRecord> asOnlyMember(RecordCodec codec, NodeId self, List<Content> commands) {
    MultiPaxosState state = memory.state();
    long round = Math.max(state.promised().round(), head.epoch()) + 1; // a snapshot may be ahead
    Ballot ballot = new Ballot(round, self);
    List<LogRecord> records = new ArrayList<>(newBeginning(codec));
    List<Accepted> chosen = new ArrayList<>();
    long slot = state.chosen();
    for (Accepted each : state.accepted()) {
      if (each.slot() > state.chosen()) {
        while (++slot < each.slot()) {
          chosen.add(new Accepted(slot, ballot, NOTHING));
        }
        boolean members = each.value().content() instanceof Content.Membership;
        chosen.add(new Accepted(slot, ballot, members ? NOTHING : each.value()));
      }
    }
    Content named = new Content.Membership(RequestId.NONE, Configuration.of(List.of(self)));
    long since = ++slot;
    chosen.add(new Accepted(slot, ballot, new Value(ballot.round(), named)));
    for (Content command : commands) {
      chosen.add(new Accepted(++slot, ballot, new Value(ballot.round(), command)));
    }
    records.addAll(
        codec.encode(
            group,
            new MultiPaxosWrite(
                List.of(
                    new MultiPaxosRecord.Promised(ballot),
                    new MultiPaxosRecord.AcceptedValues(chosen),
                    new MultiPaxosRecord.Chosen(slot, since, false)))));
    return records;
  }

  @Override
  public Engine start(
      NodeId self, EngineKind wanted, EngineOptions options, ForgottenLog forgotten) {
    if (wanted instanceof EngineKind.MultiPaxos kind) {
      MultiPaxosState state = memory.state();
      long base =
          memory.reachesSnapshot()
              ? Math.max(head.configurationIndex(), readableAfter(state.base()))
              : state.base();
      return new MultiPaxos(self, options, kind.quorums(), state, forgotten, base);
    }
    throw GroupLog.foreign(group, kind(), wanted);
  }

  @Override
  public List<LogRecord> newBeginning(RecordCodec codec) {
    return memory.reachesSnapshot()
        ? List.of()
        : List.of(codec.encode(group, memory.restartRecord()));
  }
}
