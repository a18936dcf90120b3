package io.quorate.checker.session;

import static io.quorate.checker.session.Steps.NONE;

import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.graph.TopologicalOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The causal order of steps: those of a session keep their order, and a write comes before the
/// reads that returned it. Further pairs of writes can be added.
///
/// An order can be the one of a single session, in which the reads of others have no causes.
final class CausalOrder {
  private static final int[] NOTHING = {};

  private static final int ALL = -1;

  private final Steps steps;

  /// The session whose reads count, or [#ALL].
  private final int reader;

  private final List<Added> added = new ArrayList<>();

  /// For each step the numbers of the pairs that end there.
  private final IntList[] addedTo;

  /// For each step and each other session the first step that does not come before it.
  private int[][] until = {};

  /// A write that comes before another one.
  ///
  /// @param because of this read, which returned the later one although its session had seen the
  ///   earlier one
  record Added(int earlier, int later, int because) {}

  /// Two steps of one session, or an added pair.
  ///
  /// @param added the number of the pair, or [Steps#NONE]
  record Link(int later, int earlier, int added) {}

  CausalOrder(Steps steps) {
    this(steps, ALL);
  }

  private CausalOrder(Steps steps, int reader) {
    this.steps = steps;
    this.reader = reader;
    addedTo = new IntList[steps.size()];
    Arrays.setAll(addedTo, step -> new IntList());
  }

  /// The order in which only the reads of one session come after writes of others.
  static CausalOrder of(Steps steps, int session) {
    return new CausalOrder(steps, session);
  }

  /// The write that a read returned, if it counts; otherwise a negative number.
  private int source(int step) {
    return reader == ALL || reader == steps.session.get(step) ? steps.source.get(step) : NONE;
  }

  void add(int earlier, int later, int because) {
    addedTo[later].add(added.size());
    added.add(new Added(earlier, later, because));
  }

  /// The number of added pairs.
  int added() {
    return added.size();
  }

  /// The same order with only the first added pairs.
  CausalOrder first(int count) {
    CausalOrder first = new CausalOrder(steps, reader);
    added.subList(0, count).forEach(each -> first.add(each.earlier, each.later, each.because));
    return first;
  }

  Added added(int number) {
    return added.get(number);
  }

  /// Finds out what comes before each step, with all pairs that were added.
  ///
  /// @return false if some steps form a circle
  boolean update() {
    Graph.Builder graph = new Graph.Builder(steps.size());
    for (int step = 0; step < steps.size(); step++) {
      if (steps.before.get(step) != NONE) {
        graph.edge(steps.before.get(step), step);
      }
      if (source(step) >= 0) {
        graph.edge(source(step), step);
      }
    }
    added.forEach(each -> graph.edge(each.earlier, each.later));
    IntList order = TopologicalOrder.of(graph.build(), IntStream.range(0, steps.size()).toArray());
    until = new int[steps.size()][];
    for (int i = 0; i < order.size(); i++) {
      until[order.get(i)] = untilOf(order.get(i));
    }
    return order.size() == steps.size();
  }

  private int[] untilOf(int step) {
    int before = steps.before.get(step);
    Knowledge known = new Knowledge(steps.sessions(), before == NONE ? NOTHING : until[before]);
    if (source(step) >= 0) {
      learn(source(step), known);
    }
    for (int i = 0; i < addedTo[step].size(); i++) {
      learn(added.get(addedTo[step].get(i)).earlier, known);
    }
    return known.snapshot();
  }

  private void learn(int write, Knowledge known) {
    known.addAll(until[write]);
    known.add(steps.session.get(write), write);
  }

  /// The first step of a session that does not come before another step.
  int until(int step, int session) {
    if (steps.session.get(step) == session) {
      return step;
    }
    return until[step].length == 0 ? 0 : until[step][session];
  }

  boolean isBefore(int earlier, int later) {
    return until(later, steps.session.get(earlier)) > earlier;
  }

  /// Why a write comes before a later step: the shortest way back from that step.
  ///
  /// @param addedMax only the first pairs may be used, so many of those that were added
  List<Link> path(int earlier, int later, int addedMax) {
    return new Search(addedMax).run(earlier, later);
  }

  private final class Search {
    private final int addedMax;

    /// For each write that was found the step from which, and the link to there.
    private final int[] from = new int[steps.size()];

    private final @Nullable Link[] links = new Link[steps.size()];

    /// For each session the last step before which the search has looked.
    private final int[] looked = new int[steps.sessions()];

    private final Deque<Integer> found = new ArrayDeque<>();

    Search(int addedMax) {
      this.addedMax = addedMax;
      Arrays.fill(from, NONE);
    }

    List<Link> run(int earlier, int later) {
      found.add(later);
      while (!found.isEmpty() && from[earlier] == NONE) {
        lookBefore(found.remove());
      }
      List<Link> path = new ArrayList<>();
      for (int step = earlier; step != later; step = from[step]) {
        Link link = links[step];
        if (link != null) {
          path.add(0, link);
        }
      }
      return path;
    }

    private void lookBefore(int step) {
      find(source(step), step, null);
      for (int i = 0; i < addedTo[step].size(); i++) {
        int number = addedTo[step].get(i);
        if (number < addedMax) {
          find(added.get(number).earlier, step, new Link(step, step, number));
        }
      }
      int session = steps.session.get(step);
      int earlier = steps.before.get(step);
      for (; earlier != NONE && earlier >= looked[session]; earlier = steps.before.get(earlier)) {
        int write = steps.isRead(earlier) ? source(earlier) : earlier;
        find(write, step, new Link(step, earlier, NONE));
      }
      looked[session] = Math.max(looked[session], step);
    }

    private void find(int write, int step, @Nullable Link link) {
      if (write >= 0 && from[write] == NONE) {
        from[write] = step;
        links[write] = link;
        found.add(write);
      }
    }
  }
}
