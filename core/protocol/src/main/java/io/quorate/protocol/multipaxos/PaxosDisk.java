package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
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

/// A node's disk in memory: the records that became durable.
final class PaxosDisk implements Disk {
  private final NodeId self;
  private final EngineOptions options;
  private final Quorums quorums;
  private final List<MultiPaxosRecord> records = new ArrayList<>();
  private SnapshotHead newest;

  /// The state after these records, if it is known.
  private Optional<MultiPaxosState> known = Optional.empty();

  private Optional<MultiPaxos> started = Optional.empty();

  PaxosDisk(NodeId self, EngineOptions options, Quorums quorums, Configuration known) {
    this.self = self;
    this.options = options;
    this.quorums = quorums;
    this.newest = new SnapshotHead(0, 0, known);
    records.add(new MultiPaxosRecord.LogStarted(newest, false));
  }

  /// For a scenario, with options such as `windowBytes=100`, and records such as `promise=2.1
  /// chosen=3 1@1.1:foo 2@1.1={1,2} 3@1.1`.
  static PaxosDisk prepared(
      NodeId self, Configuration configuration, List<String> options, List<String> records) {
    EngineOptions engine =
        EngineText.options(options.stream().filter(word -> !isOfQuorums(word)).toList());
    PaxosDisk disk = new PaxosDisk(self, engine, quorums(options), configuration);
    for (String word : records) {
      disk.records.add(parse(word));
    }
    return disk;
  }

  private static MultiPaxosRecord parse(String word) {
    if (word.startsWith("promise=")) {
      return new MultiPaxosRecord.Promised(ballot(word.substring(8)));
    }
    if (word.startsWith("chosen=")) {
      return new MultiPaxosRecord.Chosen(Long.parseLong(word.substring(7)), 0, false);
    }
    String[] parts = word.split("[@:=]", 3);
    long slot = Long.parseLong(parts[0]);
    Ballot ballot = ballot(parts[1]);
    Content content = EngineText.content(word, new RequestId(ballot.round(), slot));
    Value value = new Value(ballot.round(), content);
    return new MultiPaxosRecord.AcceptedValues(List.of(new Accepted(slot, ballot, value)));
  }

  static Ballot ballot(String text) {
    String[] parts = text.split("\\.", 2);
    return new Ballot(Long.parseLong(parts[0]), new NodeId(Long.parseLong(parts[1], 16)));
  }

  private static boolean isOfQuorums(String option) {
    return option.startsWith("prepare=") || option.startsWith("accept=");
  }

  private static Quorums quorums(List<String> words) {
    int prepare = 0;
    int accept = 0;
    for (String word : words) {
      switch (name(word)) {
        case "prepare" -> prepare = value(word);
        case "accept" -> accept = value(word);
        default -> {} // see EngineText
      }
    }
    return new Quorums(prepare, accept);
  }

  private static String name(String option) {
    return option.substring(0, option.indexOf('='));
  }

  private static int value(String option) {
    return Integer.parseInt(option.substring(option.indexOf('=') + 1));
  }

  MultiPaxosState state() {
    if (known.isEmpty()) {
      known = Optional.of(stateBuilder().state());
    }
    return known.get();
  }

  private MultiPaxosStateBuilder stateBuilder() {
    MultiPaxosStateBuilder builder = new MultiPaxosStateBuilder(newest);
    records.forEach(builder::add);
    return builder;
  }

  @Override
  public MultiPaxos start() {
    MultiPaxosStateBuilder builder = stateBuilder();
    if (!builder.reachesSnapshot()) {
      records.add(builder.restartRecord());
      known = Optional.empty();
    }
    MultiPaxos paxos = new MultiPaxos(self, options, quorums, builder.state());
    started = Optional.of(paxos);
    return paxos;
  }

  @Override
  public void write(Write write) {
    records.addAll(((MultiPaxosWrite) write).records());
    known = Optional.empty();
  }

  @Override
  public void snapshot(SnapshotHead head) {
    newest = head.index() > newest.index() ? head : newest;
    known = Optional.empty();
  }

  @Override
  public SnapshotHead newest() {
    return newest;
  }

  @Override
  public void rebuild(Engine.Epoch highest, SnapshotHead snapshot) {
    records.clear();
    newest = snapshot;
    write(MultiPaxosWrite.rebuilt(new Ballot(highest.number(), highest.owner()), snapshot));
  }

  /// Drops the oldest records that concern only slots up to `base`. What is needed of the others
  /// was written again.
  void drop(long base, MultiPaxosWrite checkpoint) {
    records.addAll(checkpoint.records());
    int dropped = 0;
    while (dropped < records.size() - 2 && isNeededNoMore(records.get(dropped), base)) {
      dropped++;
    }
    records.subList(0, dropped).clear();
    known = Optional.empty();
  }

  private static boolean isNeededNoMore(MultiPaxosRecord record, long base) {
    return !(record instanceof MultiPaxosRecord.AcceptedValues(var values))
        || values.getLast().slot() <= base;
  }

  /// Whether a value is durable here that was accepted in this ballot, or one that was chosen.
  boolean holds(long slot, Ballot ballot) {
    MultiPaxosState state = state();
    return slot <= state.chosen()
        || state.accepted().stream()
            .anyMatch(each -> each.slot() == slot && each.ballot().compareTo(ballot) >= 0);
  }

  boolean holds(long slot, Value value) {
    return state().accepted().stream()
        .anyMatch(each -> each.slot() == slot && each.value().equals(value));
  }

  @Override
  public String log() {
    MultiPaxos paxos = started.orElseThrow();
    List<String> slots = new ArrayList<>();
    for (long slot = paxos.slots().base() + 1; slot <= paxos.slots().last(); slot++) {
      paxos.slots().get(slot).map(each -> each.accepted().toString()).ifPresent(slots::add);
    }
    return "%s chosen %d".formatted(slots, paxos.learner().chosen());
  }

  @Override
  public Map<String, String> values() {
    MultiPaxos paxos = started.orElseThrow();
    Engine.Status status = paxos.status();
    Map<String, String> values = new LinkedHashMap<>();
    values.put("role", status.role());
    values.put("promised", paxos.promised().toString());
    status.leader().ifPresent(leader -> values.put("leader", leader.toString()));
    values.put("members", status.configuration().toString());
    return values;
  }

  @Override
  public List<LogEntry> entries() {
    MultiPaxos paxos = started.orElseThrow();
    Slots slots = paxos.slots();
    return slots.accepted().stream()
        .map(accepted ->
            new LogEntry(
                accepted.slot(),
                accepted.ballot().toString(),
                accepted.value().toString(),
                !slots.isDurable(accepted.slot())
                    ? LogEntry.Held.VOLATILE
                    : accepted.slot() <= paxos.learner().chosen()
                        ? LogEntry.Held.COMMITTED
                        : LogEntry.Held.DURABLE))
        .toList();
  }
}
