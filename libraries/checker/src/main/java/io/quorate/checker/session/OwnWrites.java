package io.quorate.checker.session;

import static io.quorate.checker.session.Steps.NONE;

import io.quorate.checker.graph.Graph;
import java.util.Arrays;

/// Demands that the earlier writes of a session come before the one that its read has returned, if
/// these writes have no order among themselves.
///
/// A chain of helper nodes collects the writes of a session to a key. If the session reads a write
/// of its own, those after it are demanded one by one. That happens once for each: if it later
/// reads another one that the same read has seen, the two contradict each other.
final class OwnWrites {
  private final Steps steps;
  private final Graph.Builder graph;

  /// For each write the helper node that collects it and the earlier ones.
  private final int[] helper;

  /// For the accesses of a session to a key, by their first step: the last own write that it read,
  /// and the step of that read.
  private final int[] lastSource;

  private final int[] lastRead;

  OwnWrites(Steps steps, Graph.Builder graph) {
    this.steps = steps;
    this.graph = graph;
    helper = new int[steps.size()];
    lastSource = new int[steps.size()];
    lastRead = new int[steps.size()];
    Arrays.fill(lastSource, NONE);
  }

  void add(int write) {
    helper[write] = graph.node();
    graph.edge(write, helper[write]);
    int before = steps.accessesOf.get(write).writeBefore(write);
    if (before != NONE) {
      graph.edge(helper[before], helper[write]);
    }
  }

  /// Demands that the earlier writes of the session to the key come before the one that a read has
  /// returned. That is not the initial value.
  void precede(int read) {
    Accesses own = steps.accessesOf.get(read);
    int source = steps.source.get(read);
    int latest = own.writeBefore(read);
    if (latest == NONE) {
      return;
    }
    if (steps.accessesOf.get(source) != own) {
      graph.edge(helper[latest], source);
      return;
    }
    int before = own.writeBefore(source);
    if (before != NONE) {
      graph.edge(helper[before], source);
    }
    int state = own.first();
    if (lastSource[state] != source && source < lastRead[state]) {
      graph.edge(lastSource[state], source);
    } else {
      int until = lastSource[state] == source ? Math.max(source, lastRead[state]) : source;
      for (int write = latest; write > until; write = own.writeBefore(write)) {
        graph.edge(write, source);
      }
    }
    lastSource[state] = source;
    lastRead[state] = read;
  }
}
