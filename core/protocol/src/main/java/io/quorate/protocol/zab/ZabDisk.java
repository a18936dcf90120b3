package io.quorate.protocol.zab;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Write;
import io.quorate.protocol.scenario.Disk;
import io.quorate.protocol.scenario.EngineText;
import io.quorate.protocol.scenario.LogEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The disk of one process of a scenario.
final class ZabDisk implements Disk {
  private final NodeId self;
  private final Configuration members;
  private final EngineOptions options;
  private ZabState state = ZabState.INITIAL;
  private Optional<Zab> started = Optional.empty();

  private ZabDisk(NodeId self, Configuration members, EngineOptions options) {
    this.self = self;
    this.members = members;
    this.options = options;
  }

  static ZabDisk prepared(
      NodeId self, Configuration members, List<String> options, List<String> facts) {
    if (!options.stream().allMatch(option -> option.startsWith("heartbeatMillis="))
        || !facts.isEmpty()) {
      throw new IllegalArgumentException(
          "Zab has no option but heartbeatMillis, and starts with empty disks");
    }
    return new ZabDisk(self, members, EngineText.options(options));
  }

  @Override
  public Engine start() {
    Zab process = new Zab(self, members, options, state);
    started = Optional.of(process);
    return process;
  }

  @Override
  public void write(Write write) {
    state = state.with((ZabWrite) write);
  }

  @Override
  public String log() {
    Zab process = started.orElseThrow();
    return "%s accepted %d, committed %d"
        .formatted(process.history(), process.accepted(), process.status().commitIndex());
  }

  @Override
  public Map<String, String> values() {
    Zab process = started.orElseThrow();
    Engine.Status status = process.status();
    Map<String, String> values = new LinkedHashMap<>();
    values.put("role", status.role());
    values.put("epoch", Long.toString(status.epoch()));
    values.put("accepted", Long.toString(process.accepted()));
    status.leader().ifPresent(leader -> values.put("leader", leader.toString()));
    return values;
  }

  @Override
  public List<LogEntry> entries() {
    Zab process = started.orElseThrow();
    List<LogEntry> entries = new ArrayList<>();
    for (Transaction transaction : process.history()) {
      long index = entries.size() + 1L;
      entries.add(
          new LogEntry(
              index,
              Long.toString(transaction.zxid().epoch()),
              transaction.value().toString(),
              index <= process.status().commitIndex()
                  ? LogEntry.Held.COMMITTED
                  : state.history().contains(transaction)
                      ? LogEntry.Held.DURABLE
                      : LogEntry.Held.VOLATILE));
    }
    return entries;
  }
}
