package io.quorate.simulator.broadcast;

import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// What was broadcast and delivered in a run. Each value is a number of its own.
final class BroadcastHistory {
  /// A process while it leads. The later of two primaries is the one with the later epoch.
  record Primary(long epoch, NodeId process) implements Comparable<Primary> {
    private static final Comparator<Primary> ORDER =
        Comparator.comparingLong(Primary::epoch).thenComparing(Primary::process);

    @Override
    public int compareTo(Primary other) {
      return ORDER.compare(this, other);
    }
  }

  /// @param delivered what the primary had delivered before its first broadcast
  record Broadcasts(List<Long> values, Set<Long> delivered) {}

  /// What a process has delivered since it started.
  static final class Deliveries {
    private final List<Long> values = new ArrayList<>();
    private final Map<Long, Integer> places = new HashMap<>();

    void add(long value) {
      places.put(value, values.size());
      values.add(value);
    }

    List<Long> values() {
      return values;
    }

    /// The different values.
    Set<Long> set() {
      return places.keySet();
    }

    /// Whether each of these values that was delivered came after all that stand before it here.
    boolean follow(List<Long> order) {
      int last = -1;
      boolean missing = false;
      for (Long value : order) {
        Integer place = places.get(value);
        if (place == null) {
          missing = true;
        } else if (missing || place < last) {
          return false;
        } else {
          last = place;
        }
      }
      return true;
    }
  }

  private final Map<Primary, Broadcasts> broadcasts = new TreeMap<>();
  private final Map<Long, Primary> primaries = new HashMap<>();
  private final List<Deliveries> deliveries = new ArrayList<>();

  /// A process has started. It delivers everything again.
  Deliveries start() {
    deliveries.add(new Deliveries());
    return deliveries.getLast();
  }

  void broadcast(Primary primary, long value, Deliveries own) {
    broadcasts
        .computeIfAbsent(primary, _ -> new Broadcasts(new ArrayList<>(), Set.copyOf(own.values())))
        .values()
        .add(value);
    primaries.put(value, primary);
  }

  Map<Primary, Broadcasts> broadcasts() {
    return broadcasts;
  }

  /// Who has broadcast this value, if anybody has.
  Optional<Primary> primaryOf(long value) {
    return Optional.ofNullable(primaries.get(value));
  }

  /// One for each start of a process.
  List<Deliveries> deliveries() {
    return deliveries;
  }
}
