package io.quorate.checker.transaction;

import io.quorate.checker.graph.Clocks;
import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.graph.PairSet;
import io.quorate.checker.transaction.Step.Kind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds versions whose order follows from the known order.
///
/// If a transaction reads a version, each other version that was committed before this came
/// earlier. And the writers of a key do not overlap: if one began before the other one committed,
/// it came earlier, too.
final class ForcedOrder {
  private static final int NONE = Writes.NONE;

  private final KnownOrder known;
  private final Writes writes;
  private final Reads reads;
  private final Versions versions;
  private final Graph.Builder graph;
  private final Lines lines;
  private final Clocks clocks;
  private final VersionsByLine index;

  /// For each transaction the number of its commit in the order, and the clock of that.
  private final int[] visits;

  private final int[] @Nullable [] commitClocks;
  private int visited;
  private final long[] candidates;

  /// Pairs of the first versions of chains whose order was found.
  private final PairSet found = new PairSet();

  /// For each found pair the number of its first edge.
  private final IntList firstEdge = new IntList();

  /// For each found pair the versions that have shown it, and the ends of the path between them.
  private final IntList older = new IntList();

  private final IntList newer = new IntList();
  private final IntList pathFrom = new IntList();
  private final IntList pathTo = new IntList();

  ForcedOrder(KnownOrder known, Graph.Builder graph, Lines lines) {
    this.known = known;
    this.writes = known.writes();
    this.reads = known.reads();
    this.versions = known.versions();
    this.graph = graph;
    this.lines = lines;
    visits = new int[writes.history.outcome.length];
    commitClocks = new int[visits.length][];
    candidates = new long[lines.size()];
    int[] line = new int[known.nodes().size()];
    int[] event = new int[known.nodes().size()];
    for (int node = 0; node < line.length; node++) {
      int transaction = known.nodes().transaction(node);
      line[node] = lines.line(transaction);
      event[node] =
          2 * lines.position(transaction) + (node == known.nodes().commit(transaction) ? 1 : 0);
    }
    clocks = new Clocks(lines.size(), line, event);
    index = new VersionsByLine(writes, lines, versions::isOpen);
  }

  /// Adds the edges that follow from the order of the others.
  ///
  /// @param order a topological order of the graph
  /// @return the number of new edges
  int extend(IntList order) {
    int before = graph.edges();
    visited = 0;
    clocks.visit(graph.build(), order, this::visit);
    return graph.edges() - before;
  }

  private void visit(int node, int[] clock) {
    if (node >= known.nodes().size()) {
      return;
    }
    int transaction = known.nodes().transaction(node);
    if (node == known.nodes().begin(transaction)) {
      for (int read = reads.first(transaction); read < reads.first(transaction + 1); read++) {
        if (reads.version(read) >= 0) {
          findOlder(reads.version(read), node, clock, true);
        }
      }
    }
    if (node == known.nodes().commit(transaction)) {
      visits[transaction] = visited++;
      commitClocks[transaction] = clock.clone();
      TransactionHistory history = writes.history;
      for (int i = history.firstStep[transaction]; i < history.endOfSteps[transaction]; i++) {
        if (history.stepKind[i] != Kind.READ && writes.lasts(i)) {
          findOlder(i, node, clock, false);
        }
      }
    }
  }

  /// Finds the last other version of each line before a node. Of these, only the ones that do not
  /// come before another one matter.
  ///
  /// @param committed whether it must have been committed before the node, or only begun
  private void findOlder(int version, int node, int[] clock, boolean committed) {
    int key = writes.history.stepKey[version];
    int size = 0;
    for (int group = index.firstGroup(key); group < index.firstGroup(key + 1); group++) {
      int event = clock[index.line(group)];
      int last =
          index.last(group, (committed ? event - 1 : event) / 2, known.nodes().transaction(node));
      if (last != NONE && last != version) {
        int visit = visits[writes.transactionOf[last]];
        candidates[size++] = ((long) visit << Integer.SIZE) | last;
      }
    }
    Arrays.sort(candidates, 0, size);
    while (size > 0) {
      int last = (int) candidates[--size];
      add(key, last, version, node, committed);
      size = withoutOlder(last, size);
    }
  }

  /// Removes the candidates that come before the commit of a version.
  private int withoutOlder(int version, int size) {
    int[] clock = commitClocks[writes.transactionOf[version]];
    if (clock == null) {
      return size; // its commit comes later
    }
    int rest = 0;
    for (int i = 0; i < size; i++) {
      int writer = writes.transactionOf[(int) candidates[i]];
      if (clock[lines.line(writer)] / 2 < lines.position(writer)) {
        candidates[rest++] = candidates[i];
      }
    }
    return rest;
  }

  private void add(int key, int before, int after, int node, boolean committed) {
    int first = versions.chain(before);
    int second = versions.chain(after);
    boolean isKnown = first == second || first == Reads.INITIAL || second == Reads.INITIAL;
    if (!isKnown && found.add(first, second)) {
      int writer = writes.transactionOf[before];
      firstEdge.add(graph.edges());
      older.add(before);
      newer.add(after);
      pathFrom.add(committed ? known.nodes().commit(writer) : known.nodes().begin(writer));
      pathTo.add(node);
      known.addChainOrder(key, first, second, graph::edge);
    }
  }

  /// The number of found pairs.
  int size() {
    return firstEdge.size();
  }

  /// The number of a pair's first edge. The reason of the pair uses only edges before it.
  int firstEdge(int pair) {
    return firstEdge.get(pair);
  }

  int older(int pair) {
    return older.get(pair);
  }

  int newer(int pair) {
    return newer.get(pair);
  }

  int pathFrom(int pair) {
    return pathFrom.get(pair);
  }

  int pathTo(int pair) {
    return pathTo.get(pair);
  }
}
