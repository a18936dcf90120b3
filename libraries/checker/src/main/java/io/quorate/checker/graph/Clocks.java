package io.quorate.checker.graph;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Vector clocks of a graph without cycles (Fidge; Mattern, "Virtual time and global states of
/// distributed systems").
///
/// Some nodes are the *events* of *lines*. Each event of a line comes after the one before it. The
/// clock of a node contains for each line the last event that comes before the node, or is the
/// node. A clock is dropped as soon as all nodes after it have theirs.
public final class Clocks {
  /// Receives the clock of a node. It may not keep it.
  public interface Visitor {
    void visit(int node, int[] clock);
  }

  /// The clock of a node that was not visited yet.
  private static final class Clock {
    private final int[] events;

    /// All lines from this one on have no event yet.
    private int end;

    Clock(int lines) {
      events = new int[lines];
    }

    void set(int line, int event) {
      events[line] = event;
      end = Math.max(end, line + 1);
    }

    void add(Clock other) {
      for (int i = 0; i < other.end; i++) {
        events[i] = Math.max(events[i], other.events[i]);
      }
      end = Math.max(end, other.end);
    }

    void clear() {
      Arrays.fill(events, 0, end, 0);
      end = 0;
    }
  }

  private final int lines;

  /// For each node its line, or -1, and the number of its event. These ascend from 1.
  private final int[] line;

  private final int[] event;
  private final Deque<Clock> unused = new ArrayDeque<>();

  public Clocks(int lines, int[] line, int[] event) {
    this.lines = lines;
    this.line = line;
    this.event = event;
  }

  /// Visits all nodes.
  ///
  /// @param order a topological order of the graph
  public void visit(Graph graph, IntList order, Visitor visitor) {
    @Nullable Clock[] clocks = new Clock[graph.size()];
    for (int i = 0; i < order.size(); i++) {
      int node = order.get(i);
      Clock clock = clocks[node] == null ? fresh() : clocks[node];
      clocks[node] = null;
      if (node < line.length && line[node] >= 0) {
        clock.set(line[node], event[node]);
      }
      visitor.visit(node, clock.events);
      for (int edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
        int target = graph.target(edge);
        Clock other = clocks[target];
        if (other == null) {
          other = fresh();
          clocks[target] = other;
        }
        other.add(clock);
      }
      clock.clear();
      unused.push(clock);
    }
  }

  private Clock fresh() {
    return unused.isEmpty() ? new Clock(lines) : unused.pop();
  }
}
