package io.quorate.runtime.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.HardState;
import io.quorate.runtime.codec.Ancestry;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.Mark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Builds the inventory of a disk from logs that are written as text, such as `1 1:a ! 2 * 2:b`:
///
/// | word | means |
/// | --- | --- |
/// | `2` | the no-op of epoch 2 |
/// | `2:b` | the write `b` of epoch 2 |
/// | `2:-` | a command that no client wrote |
/// | `_` | a gap, with Multi-Paxos |
/// | `!` | the entries up to here are committed |
/// | `]` | a snapshot has replaced the entries up to here |
/// | `*` | the later entries were stored after a rollback, in a run that only this disk knows |
public final class TestDisk {
  private static final long FIRST_RUN = 100;
  private static final Bytes MAINTENANCE = Bytes.utf8("-");

  private final NodeId node;
  private final boolean isCopy;
  private final SortedMap<Long, GroupCopy> groups = new TreeMap<>();
  private final SortedSet<Long> abstentions = new TreeSet<>();
  private final SortedSet<Long> dropped = new TreeSet<>();
  private Ancestry ancestry = new Ancestry(new TreeMap<>());
  private EngineName engine = EngineName.RAFT;
  private int writesMax = Integer.MAX_VALUE;

  private TestDisk(int node, boolean isCopy) {
    this.node = new NodeId(node);
    this.isCopy = isCopy;
  }

  public static TestDisk current(int node) {
    return new TestDisk(node, false);
  }

  public static TestDisk copy(int node) {
    return new TestDisk(node, true);
  }

  public static Configuration voters(int... nodes) {
    return Configuration.of(Arrays.stream(nodes).mapToObj(NodeId::new).toList());
  }

  /// For the logs that are added later.
  public TestDisk on(EngineName name) {
    engine = name;
    return this;
  }

  /// For the logs that are added later.
  public TestDisk listing(int writes) {
    writesMax = writes;
    return this;
  }

  /// The runs of node 1. All but the last have ended.
  public TestDisk remembering(Mark... runs) {
    List<Mark> ended = List.of(runs).subList(0, runs.length - 1);
    ancestry =
        new Ancestry(
            new TreeMap<>(
                Map.of(new NodeId(1), new Ancestry.Runs(7, ended, runs[runs.length - 1]))));
    return this;
  }

  public TestDisk abstainingIn(long group) {
    abstentions.add(group);
    return this;
  }

  public TestDisk dropping(long group) {
    dropped.add(group);
    return this;
  }

  /// Group 1, on the nodes 1 to 3.
  public TestDisk with(String log) {
    return with(1, voters(1, 2, 3), log);
  }

  public TestDisk with(long group, Configuration members, String log) {
    List<Entry> entries = new ArrayList<>();
    SnapshotHead head = new SnapshotHead(0, 0, members);
    long index = 0;
    long committed = 0;
    long beforeRollback = Long.MAX_VALUE;
    for (String word : log.split(" ")) {
      switch (word) {
        case "_" -> index++;
        case "!" -> committed = index;
        case "*" -> beforeRollback = index;
        case "]" -> {
          head = new SnapshotHead(entries.getLast().term(), index, members);
          committed = index;
          entries.clear();
        }
        default -> entries.add(entry(word, ++index));
      }
    }
    long last = beforeRollback;
    groups.put(
        group,
        LogSummary.of(start(head, entries, committed))
            .copy(
                engine,
                command -> !command.equals(MAINTENANCE),
                writesMax,
                at -> new TreeSet<>(List.of(at <= last ? FIRST_RUN : node.value()))));
    return this;
  }

  private static Entry entry(String word, long index) {
    String[] parts = word.split(":");
    long epoch = Long.parseLong(parts[0]);
    return new Entry(
        epoch,
        index,
        parts.length == 1
            ? new Content.NoOp(epoch)
            : new Content.Command(new RequestId(parts[1].hashCode(), 1), Bytes.utf8(parts[1])));
  }

  private Engine start(SnapshotHead head, List<Entry> entries, long committed) {
    long epoch = entries.isEmpty() ? head.epoch() : entries.getLast().term();
    GroupLog log;
    if (engine == EngineName.RAFT) {
      RaftGroupLog raft = new RaftGroupLog(1, head, 0);
      raft.begin(head);
      raft.hardState(new HardState(epoch, Optional.empty()));
      entries.forEach(entry -> raft.add(List.of(entry)));
      raft.committed(committed);
      log = raft;
    } else {
      PaxosGroupLog paxos = new PaxosGroupLog(1, head, 0);
      paxos.add(new MultiPaxosRecord.LogStarted(head, false));
      paxos.add(new MultiPaxosRecord.Promised(new Ballot(epoch, node)));
      for (Entry entry : entries) {
        Value value = new Value(entry.term(), entry.content());
        Accepted accepted = new Accepted(entry.index(), new Ballot(entry.term(), node), value);
        paxos.add(new MultiPaxosRecord.AcceptedValues(List.of(accepted)));
      }
      paxos.add(new MultiPaxosRecord.Chosen(committed, head.index(), false));
      log = paxos;
    }
    return log.start(node, log.kind(), EngineOptions.DEFAULT);
  }

  public Disks.Disk build() {
    return new Disks.Disk(
        node,
        new Inventory(
            isCopy, ancestry, new TreeSet<>(List.of(FIRST_RUN)), groups, abstentions, dropped));
  }
}
