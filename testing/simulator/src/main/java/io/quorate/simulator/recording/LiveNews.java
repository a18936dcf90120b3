package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.scenario.LogEntry;
import io.quorate.protocol.scenario.NodeState;
import io.quorate.protocol.scenario.Step;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The latest events of a live cluster that deserve a sentence. The page has the words.
final class LiveNews {
  private static final int KEPT = 4;

  enum Kind {
    STARTED,
    CRASHED,
    LEADER_CRASHED,
    MAJORITY_LOST,
    RESTARTED,
    CUT,
    HEALED,
    ISOLATED,
    REPAIRED,
    PROPOSED,
    REFUSED,
    NO_LEADER,
    /// A server has a role on the way to leadership; the value is the role.
    CAMPAIGNS,
    /// The value is the term.
    ELECTED,
    /// A leader follows another server, or learns of a later term.
    DEPOSED,
    /// A leader has not heard a quorum.
    RESIGNED,
    COMMITTED,
    /// A server has removed a request from its log.
    DISCARDED
  }

  /// @param at the virtual time in milliseconds
  /// @param value a request, a role or a term; may be empty
  record Item(int number, long at, Kind kind, List<NodeId> servers, String value) {}

  private final Deque<Item> items = new ArrayDeque<>();

  /// The requests that no server has committed.
  private final Set<String> open = new HashSet<>();

  private final Set<String> requests = new HashSet<>();
  private int count;

  /// Newest first.
  List<Item> latest() {
    return List.copyOf(items);
  }

  void add(long at, Kind kind, List<NodeId> servers, String value) {
    items.addFirst(new Item(count++, at, kind, servers, value));
    if (items.size() > KEPT) {
      items.removeLast();
    }
    if (kind == Kind.PROPOSED) {
      requests.add(value);
      open.add(value);
    }
  }

  /// Reports what a step has changed in a server that runs before and after it.
  void compare(long at, NodeId server, Step.Kind cause, NodeState before, NodeState after) {
    List<NodeId> servers = List.of(server);
    String role = role(after);
    if (!role.equals(role(before))) {
      if (leads(after)) {
        add(at, Kind.ELECTED, servers, term(after));
      } else if (leads(before)) {
        add(at, cause == Step.Kind.TIMER ? Kind.RESIGNED : Kind.DEPOSED, servers, "");
      } else if (!role.equals("follower")) {
        add(at, Kind.CAMPAIGNS, servers, role);
      }
    }
    Set<String> kept = new HashSet<>();
    for (LogEntry entry : after.log()) {
      kept.add(entry.value());
      if (entry.held() == LogEntry.Held.COMMITTED && open.remove(entry.value())) {
        add(at, Kind.COMMITTED, servers, entry.value());
      }
    }
    for (LogEntry entry : before.log()) {
      if (requests.contains(entry.value()) && !kept.contains(entry.value())) {
        add(at, Kind.DISCARDED, servers, entry.value());
      }
    }
  }

  /// Empty for a server that is down.
  static String role(NodeState state) {
    return state.values().getOrDefault("role", "");
  }

  static boolean leads(NodeState state) {
    return role(state).equals("leader");
  }

  /// The term, epoch or ballot; empty for a server that is down.
  static String term(NodeState state) {
    Map<String, String> values = state.values();
    return values.getOrDefault(
        "term", values.getOrDefault("epoch", values.getOrDefault("promised", "")));
  }
}
