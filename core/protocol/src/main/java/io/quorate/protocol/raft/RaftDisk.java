package io.quorate.protocol.raft;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Write;
import io.quorate.protocol.scenario.Disk;
import io.quorate.protocol.scenario.EngineText;
import io.quorate.protocol.scenario.LogEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A Raft server's disk in memory: the sum of the writes that became durable.
final class RaftDisk implements Disk {
  private final NodeId self;
  private final EngineOptions options;
  private RaftState state;
  private SnapshotHead newest;
  private Optional<Raft> started = Optional.empty();

  RaftDisk(NodeId self, EngineOptions options, RaftState state) {
    this.self = self;
    this.options = options;
    this.state = state;
    this.newest = state.snapshot();
  }

  /// A scenario's: options such as `windowBytes=100`, facts such as `term=2 vote=1 log=1/1
  /// 1/2:foo`.
  static RaftDisk prepared(
      NodeId self, Configuration configuration, List<String> options, List<String> facts) {
    HardState hardState = HardState.INITIAL;
    List<Entry> entries = new ArrayList<>();
    for (String fact : facts) {
      String value = fact.substring(fact.indexOf('=') + 1);
      switch (fact.substring(0, Math.max(0, fact.indexOf('=')))) {
        case "term" -> hardState = new HardState(Long.parseLong(value), hardState.vote());
        case "vote" -> {
          NodeId vote = new NodeId(Long.parseLong(value, 16));
          hardState = new HardState(hardState.term(), Optional.of(vote));
        }
        case "log" -> entries.add(entry(value));
        default -> entries.add(entry(fact));
      }
    }
    if (hardState.term() == 0 && !entries.isEmpty()) {
      hardState = new HardState(entries.getLast().term(), Optional.empty());
    }
    return new RaftDisk(
        self,
        EngineText.options(options),
        RaftState.initial(configuration).withHardState(hardState).withEntries(entries));
  }

  /// `1/2:foo` is a command, `1/2={1,2,3}` a configuration, and `1/1` a no-op.
  private static Entry entry(String word) {
    String[] parts = word.split("[/:=]", 3);
    long term = Long.parseLong(parts[0]);
    long index = Long.parseLong(parts[1]);
    return new Entry(term, index, EngineText.content(word, new RequestId(term, index)));
  }

  NodeId self() {
    return self;
  }

  RaftState state() {
    return state;
  }

  @Override
  public Raft start() {
    state = recovered();
    Raft raft = new Raft(self, options, state);
    started = Optional.of(raft);
    return raft;
  }

  @Override
  public void write(Write write) {
    state =
        switch (write) {
          case RaftWrite(var hardState, var restart, var entries) -> {
            RaftState before = restart.map(head -> restarted(state, head)).orElse(state);
            yield before
                .withHardState(hardState.orElse(state.hardState()))
                .withEntries(replaced(before, entries));
          }
          case Write foreign ->
              throw new IllegalArgumentException("not a write of Raft: " + foreign);
        };
  }

  private static RaftState restarted(RaftState state, SnapshotHead head) {
    return new RaftState(state.hardState(), head, EntryId.endOf(head), List.of());
  }

  /// A snapshot, the server's own or another's, is durable.
  @Override
  public void snapshot(SnapshotHead head) {
    newest = head.index() > newest.index() ? head : newest;
  }

  @Override
  public SnapshotHead newest() {
    return newest;
  }

  @Override
  public void rebuild(Engine.Epoch highest, SnapshotHead snapshot) {
    state = RaftState.joining();
    newest = snapshot;
    write(RaftWrite.rebuilt(self, highest.number(), snapshot));
  }

  /// A start begins from the newest snapshot. If the log does not lead there, it is void.
  private RaftState recovered() {
    if (newest.index() < state.snapshot().index() || EntryId.endOf(newest).equals(state.base())) {
      return state;
    }
    return holds(EntryId.endOf(newest))
        ? new RaftState(state.hardState(), newest, state.base(), state.entries())
        : restarted(state, newest);
  }

  /// The entries up to this one are no longer on the disk.
  void drop(EntryId base) {
    if (holds(base)) {
      int dropped = Math.toIntExact(base.index() - state.base().index());
      List<Entry> entries = state.entries().subList(dropped, state.entries().size());
      state = new RaftState(state.hardState(), newest, base, List.copyOf(entries));
    }
  }

  private static List<Entry> replaced(RaftState state, List<Entry> written) {
    if (written.isEmpty()) {
      return state.entries();
    }
    long kept = written.getFirst().index() - state.base().index() - 1;
    List<Entry> entries = new ArrayList<>(state.entries().subList(0, Math.toIntExact(kept)));
    entries.addAll(written);
    return entries;
  }

  /// Whether the entry of this id is durable here.
  boolean holds(EntryId id) {
    long position = id.index() - state.base().index() - 1;
    return position >= 0
        && position < state.entries().size()
        && state.entries().get(Math.toIntExact(position)).term() == id.term();
  }

  @Override
  public String log() {
    RaftLog log = started.orElseThrow().log();
    List<Entry> entries = log.from(log.base().index() + 1, Long.MAX_VALUE);
    return "%s durable %d, committed %d".formatted(entries, log.durable(), log.commit());
  }

  @Override
  public Map<String, String> values() {
    Raft raft = started.orElseThrow();
    Engine.Status status = raft.status();
    Map<String, String> values = new LinkedHashMap<>();
    values.put("role", status.role());
    values.put("term", Long.toString(status.epoch()));
    raft.effects().hardState().vote().ifPresent(vote -> values.put("vote", vote.toString()));
    status.leader().ifPresent(leader -> values.put("leader", leader.toString()));
    values.put("members", status.configuration().toString());
    long snapshotIndex = raft.log().base().index();
    if (snapshotIndex > 0) {
      values.put("snapshot", Long.toString(snapshotIndex));
    }
    return values;
  }

  @Override
  public List<LogEntry> entries() {
    RaftLog log = started.orElseThrow().log();
    return log.from(log.base().index() + 1, Long.MAX_VALUE).stream()
        .map(entry ->
            new LogEntry(
                entry.index(),
                Long.toString(entry.term()),
                entry.content().toString(),
                entry.index() > log.durable()
                    ? LogEntry.Held.VOLATILE
                    : entry.index() <= log.commit()
                        ? LogEntry.Held.COMMITTED
                        : LogEntry.Held.DURABLE))
        .toList();
  }
}
