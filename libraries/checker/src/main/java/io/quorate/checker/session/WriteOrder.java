package io.quorate.checker.session;

import static io.quorate.checker.session.Steps.INITIAL;
import static io.quorate.checker.session.Steps.NONE;

import io.quorate.checker.CounterExample;
import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.ShortestCycle;
import io.quorate.checker.graph.TopologicalOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Looks for an order of all writes that some session guarantees allow.
///
/// What a read *has seen* is the least set of writes that contains
///
/// - the write that it returned,
/// - with `read-your-writes`: the earlier writes of its session,
/// - with `monotonic-reads`: the writes that earlier reads of its session returned,
/// - with `monotonic-writes`: with each write, the earlier writes of the same session,
/// - with `writes-follow-reads`: with each write, those that its session had read before.
///
/// There is an order if and only if these demands have no cycle: the writes of a session keep their
/// order; a write comes after those that its session had read before (each with its guarantee); and
/// what a read has seen of its key comes before the write that it returned.
///
/// The last demand is always met for what a read has seen only because of the write that it
/// returned. So [Knowledge] contains the rest.
final class WriteOrder {
  /// Reading the clock costs as much as several steps.
  private static final int STEPS_PER_CLOCK_READ = 64;

  private final Steps steps;
  private final Set<SessionGuarantee> guarantees;
  private final boolean readYourWrites;
  private final boolean monotonicReads;
  private final boolean monotonicWrites;
  private final boolean writesFollowReads;

  /// A node for each step, and one for the initial value of each key.
  private final Graph.Builder graph;

  private final int nodes;

  private final BooleanSupplier isTimeUp;

  /// @param isTimeUp whether the search has to stop
  WriteOrder(Steps steps, Set<SessionGuarantee> guarantees, BooleanSupplier isTimeUp) {
    this.isTimeUp = isTimeUp;
    this.steps = steps;
    this.guarantees = guarantees;
    readYourWrites = guarantees.contains(SessionGuarantee.READ_YOUR_WRITES);
    monotonicReads = guarantees.contains(SessionGuarantee.MONOTONIC_READS);
    monotonicWrites = guarantees.contains(SessionGuarantee.MONOTONIC_WRITES);
    writesFollowReads = guarantees.contains(SessionGuarantee.WRITES_FOLLOW_READS);
    nodes = steps.size() + steps.keys();
    graph = new Graph.Builder(nodes);
  }

  Optional<CounterExample> violation() {
    Optional<CounterExample> early = steps.readBeforeOwnWrite();
    if (early.isPresent()) {
      return early;
    }
    orderWrites();
    int[] order = causalOrder();
    if (order.length == steps.size()) {
      addReads(order);
    }
    int[] cycle = ShortestCycle.of(graph.build(), nodes);
    return cycle.length == 0 ? Optional.empty() : Optional.of(explain(cycle));
  }

  private CounterExample explain(int[] cycle) {
    int[] writes =
        IntStream.of(cycle)
            .map(node -> node < steps.size() ? node : ~(node - steps.size()))
            .toArray();
    return new CycleExplanation(steps, new Reasons(steps, guarantees)).of(writes);
  }

  /// The steps in an order in which each write that others depend on comes before them. It is
  /// shorter if the writes that clients had read form a circle.
  private int[] causalOrder() {
    int[] byCall = IntStream.range(0, steps.size()).toArray();
    if (!writesFollowReads) {
      return byCall;
    }
    Graph.Builder causes = new Graph.Builder(steps.size());
    for (int step : byCall) {
      if (steps.before.get(step) != NONE) {
        causes.edge(steps.before.get(step), step);
      }
      if (steps.source.get(step) >= 0) {
        causes.edge(steps.source.get(step), step);
      }
    }
    return TopologicalOrder.of(causes.build(), byCall).toArray();
  }

  /// Adds the demands of `monotonic-writes` and `writes-follow-reads`. A chain of helper nodes
  /// collects what each session has read.
  private void orderWrites() {
    int[] written = new int[steps.sessions()];
    int[] read = new int[steps.sessions()];
    Arrays.fill(written, NONE);
    Arrays.fill(read, NONE);
    for (int step = 0; step < steps.size(); step++) {
      int session = steps.session.get(step);
      int source = steps.source.get(step);
      if (source == NONE) {
        addEdge(read[session], step);
        if (monotonicWrites) {
          addEdge(written[session], step);
          written[session] = step;
        }
      } else if (source >= 0 && writesFollowReads) {
        int helper = graph.node();
        addEdge(read[session], helper);
        addEdge(source, helper);
        read[session] = helper;
      }
    }
  }

  private void addEdge(int from, int to) {
    if (from != NONE) {
      graph.edge(from, to);
    }
  }

  /// Adds what each read demands of the writes that it has seen.
  private void addReads(int[] order) {
    Knowledge[] seen = new Knowledge[steps.sessions()];
    Knowledge[] causes = new Knowledge[steps.sessions()];
    Arrays.setAll(seen, session -> new Knowledge(steps.sessions()));
    Arrays.setAll(causes, session -> new Knowledge(steps.sessions()));
    int[][] causesOf = new int[steps.size()][];
    OwnWrites ownWrites = new OwnWrites(steps, graph);
    for (int step : order) {
      if (step % STEPS_PER_CLOCK_READ == 0 && isTimeUp.getAsBoolean()) {
        return;
      }
      int session = steps.session.get(step);
      int source = steps.source.get(step);
      if (source == NONE) {
        causesOf[step] = causes[session].snapshot();
        if (readYourWrites) {
          learn(step, causesOf, seen[session]);
        }
        if (readYourWrites && !monotonicWrites) {
          ownWrites.add(step);
        }
        continue;
      }
      addRead(step, seen[session]);
      if (readYourWrites && source == INITIAL) {
        precede(steps.accessesOf.get(step).writeBefore(step), step);
      } else if (readYourWrites && !monotonicWrites) {
        ownWrites.precede(step);
      }
      if (source >= 0 && monotonicReads) {
        learn(source, causesOf, seen[session]);
      }
      if (source >= 0 && writesFollowReads) {
        learn(source, causesOf, causes[session]);
      }
    }
  }

  private void learn(int write, int[][] causesOf, Knowledge knowledge) {
    if (monotonicWrites || writesFollowReads) {
      knowledge.add(steps.session.get(write), write);
    }
    if (writesFollowReads) {
      knowledge.addAll(causesOf[write]);
    }
  }

  /// Of the writes that a session knows, the last one is enough: the others come before it.
  private void addRead(int read, Knowledge seen) {
    int before = steps.accessesOf.get(read).readBefore(read);
    if (monotonicReads && before != NONE) {
      precede(steps.source.get(before), read);
    }
    for (Accesses each : steps.accesses.get(steps.key.get(read))) {
      int until = seen.until(each.session);
      if (until <= each.first()) {
        continue;
      }
      if (monotonicWrites) {
        precede(each.writeBefore(until), read);
      } else {
        int known = each.readBefore(until);
        for (; known != NONE; known = monotonicReads ? NONE : each.readBefore(known)) {
          precede(steps.source.get(known), read);
        }
      }
    }
  }

  /// Demands that a write comes before the one that a read has returned, unless it is that one.
  private void precede(int write, int read) {
    int source = steps.source.get(read);
    if (write < 0 || write == source) {
      return;
    }
    if (source == INITIAL) {
      int initial = steps.size() + steps.key.get(read);
      graph.edge(write, initial);
      graph.edge(initial, write);
    } else {
      graph.edge(write, source);
    }
  }
}
