package io.quorate.protocol.leadership;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import java.util.ArrayList;
import java.util.List;

/// The configurations that one log holds, from the one of its newest snapshot to the last, which is
/// in force. When a configuration comes into force differs between the protocols: in Raft as soon
/// as the log holds it (Raft §6), in Multi-Paxos once it is chosen.
public final class ConfigurationHistory {
  /// @param index of the entry that holds the configuration, or of the snapshot; 0 for the founders
  public record Entry(long index, Configuration configuration) {}

  private final ArrayList<Entry> history = new ArrayList<>();

  public ConfigurationHistory(long index, Configuration configuration) {
    restartAt(index, configuration);
  }

  /// The log starts anew after a snapshot with this configuration.
  public void restartAt(long index, Configuration configuration) {
    history.clear();
    history.add(new Entry(index, configuration));
  }

  public void add(long index, Configuration configuration) {
    history.add(new Entry(index, configuration));
  }

  /// The log ends before this index now. The configuration before that is in force again.
  public void truncateFrom(long index) {
    history.removeIf(entry -> entry.index >= index);
    InvariantViolation.unless(
        !history.isEmpty(), "the log contains no members after it was truncated at %d", index);
  }

  public Entry inForce() {
    return history.getLast();
  }

  /// The last configuration at or before this index.
  public Entry at(long index) {
    return history.stream()
        .filter(entry -> entry.index <= index)
        .reduce((_, later) -> later)
        .orElseThrow();
  }

  /// The configurations that may be the group's, if everything up to this index is known to be
  /// decided: the one in force and, until that is decided, the one before it.
  public List<Configuration> possible(long decided) {
    int size = history.size();
    int count = size == 1 || inForce().index <= decided ? 1 : 2;
    return history.subList(size - count, size).stream().map(Entry::configuration).toList();
  }
}
