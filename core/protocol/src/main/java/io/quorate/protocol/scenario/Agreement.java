package io.quorate.protocol.scenario;

import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Compares what the servers report as decided. Two servers must never decide differently.
final class Agreement {
  private record Decision(NodeId node, Object value) {}

  /// The first report of each place in the log. Basic Paxos decides a single value, at place 0.
  private final Map<Long, Decision> decisions = new TreeMap<>();

  private final List<String> conflicts = new ArrayList<>();

  void add(NodeId node, Event event) {
    if (event instanceof Event.Committed(var firstIndex, var contents)) {
      for (int i = 0; i < contents.size(); i++) {
        add(firstIndex + i, new Decision(node, contents.get(i)));
      }
    } else if (event instanceof Event.Chosen(var value)) {
      add(0, new Decision(node, value));
    }
  }

  private void add(long index, Decision decision) {
    Decision first = decisions.putIfAbsent(index, decision);
    if (first != null && !first.value.equals(decision.value)) {
      conflicts.add(
          "%s has %s and %s has %s%s"
              .formatted(
                  first.node,
                  first.value,
                  decision.node,
                  decision.value,
                  index == 0 ? "" : " at index " + index));
    }
  }

  boolean isEmpty() {
    return decisions.isEmpty();
  }

  List<String> conflicts() {
    return List.copyOf(conflicts);
  }
}
