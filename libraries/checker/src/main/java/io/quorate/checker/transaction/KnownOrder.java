package io.quorate.checker.transaction;

import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import java.util.BitSet;
import java.util.Optional;

/// The order that a history shows at the levels from `snapshot-isolation`, as a graph. Helper nodes
/// stand for many edges at once.
final class KnownOrder {
  private static final int NONE = Writes.NONE;

  private final Writes writes;
  private final Reads reads;
  private final Versions versions;
  private final Isolation level;
  private final BitSet unordered;
  private final boolean supposesTimesOfWrites;
  private final Nodes nodes;
  private final Graph.Builder graph;

  KnownOrder(Accesses accesses, Isolation level) {
    this(accesses, level, new BitSet());
  }

  /// @param unordered transactions that are not ordered by time or by their processes
  KnownOrder(Accesses accesses, Isolation level, BitSet unordered) {
    this(accesses, level, unordered, false);
  }

  /// The order of each process, and also that of time between the transactions that write.
  static KnownOrder withTimesOfWrites(Accesses accesses, Isolation level) {
    return new KnownOrder(accesses, level, new BitSet(), true);
  }

  private KnownOrder(
      Accesses accesses, Isolation level, BitSet unordered, boolean supposesTimesOfWrites) {
    this.unordered = unordered;
    this.supposesTimesOfWrites = supposesTimesOfWrites;
    writes = accesses.writes();
    reads = accesses.reads();
    versions = new Versions(writes, accesses.lists(), reads);
    this.level = level;
    nodes = new Nodes(writes.history.outcome.length, level.isSnapshotIsolation());
    graph = new Graph.Builder(nodes.size());
  }

  Writes writes() {
    return writes;
  }

  Reads reads() {
    return reads;
  }

  Versions versions() {
    return versions;
  }

  Nodes nodes() {
    return nodes;
  }

  /// Adds all edges that are known.
  Graph.Builder build() {
    int transactions = writes.history.outcome.length;
    for (int t = 0; nodes.snapshots() && t < transactions; t++) {
      graph.edge(nodes.begin(t), nodes.commit(t));
    }
    for (int t = 0; t < transactions; t++) {
      for (int read = reads.first(t); read < reads.first(t + 1); read++) {
        addRead(t, read);
      }
    }
    IntList lost = versions.lostUpdates();
    for (int i = 0; i < lost.size(); i += 2) {
      follow(lost.get(i), lost.get(i + 1));
    }
    for (int key = 0; key < writes.history.keys.size(); key++) {
      addChains(key);
    }
    if (level.needsRealTime()) {
      addTimes(ordered());
    } else if (level.needsSessions()) {
      addSessions();
    }
    if (supposesTimesOfWrites) {
      addTimes(writers());
    }
    return graph;
  }

  /// A moment for each node at which it may have happened. Nodes that can come next take their turn
  /// in this order.
  int[] moments(int size) {
    TransactionHistory history = writes.history;
    int[] moments = new int[size];
    int[] ends = history.hasTimes() ? history.end : history.progress();
    for (int t = 0; t < history.outcome.length; t++) {
      moments[nodes.begin(t)] = ends[t];
      moments[nodes.commit(t)] = ends[t];
    }
    return moments;
  }

  /// Lines of transactions, unless that takes too many.
  Optional<Lines> lines(Graph known, IntList order) {
    if (level.needsRealTime()) {
      return Optional.of(Lines.ofTimes(writes, unordered));
    }
    return level.needsSessions()
        ? Optional.of(Lines.ofProcesses(writes, unordered))
        : Lines.ofOrder(nodes, writes.counted, known, order);
  }

  /// Receives edges.
  interface Edges {
    void add(int from, int to);
  }

  /// Adds the edges that one open chain of a key requires if it comes before another one.
  ///
  /// @param first the first version of the one, `second` that of the other one
  void addChainOrder(int key, int first, int second, Edges edges) {
    int last = versions.last(first);
    int next = writes.transactionOf[second];
    edges.add(nodes.commit(writes.transactionOf[last]), nodes.begin(next));
    for (int read = versions.reader(key, last); read != NONE; read = versions.nextReader(read)) {
      int reader = writes.transactionOf[reads.step(read)];
      if (reader != next) {
        edges.add(nodes.begin(reader), nodes.commit(next));
      }
    }
  }

  /// The second transaction sees the writes of the first one.
  private void follow(int first, int second) {
    if (first != second) {
      graph.edge(nodes.commit(first), nodes.begin(second));
    }
  }

  private void addRead(int transaction, int read) {
    int version = reads.version(read);
    if (version == Reads.SEVERAL) {
      return;
    }
    if (version != Reads.INITIAL) {
      follow(writes.transactionOf[version], transaction);
    }
    int next = versions.next(reads.key(read), version);
    if (next != NONE && writes.transactionOf[next] != transaction) {
      graph.edge(nodes.begin(transaction), nodes.commit(writes.transactionOf[next]));
    }
  }

  /// All open chains of a key come after the chain of the initial version, and after the reads of
  /// its last version.
  private void addChains(int key) {
    int last = Reads.INITIAL;
    for (int next = versions.next(key, last); next != NONE; next = versions.next(key, last)) {
      if (last != Reads.INITIAL) {
        follow(writes.transactionOf[last], writes.transactionOf[next]);
      }
      last = next;
    }
    int from = versions.firstHead(key);
    int to = versions.firstHead(key + 1);
    if (from == to) {
      return;
    }
    int afterWrites = graph.node();
    int afterReads = graph.node();
    if (last != Reads.INITIAL) {
      graph.edge(nodes.commit(writes.transactionOf[last]), afterWrites);
    }
    for (int read = versions.reader(key, last); read != NONE; read = versions.nextReader(read)) {
      graph.edge(nodes.begin(writes.transactionOf[reads.step(read)]), afterReads);
    }
    for (int i = from; i < to; i++) {
      graph.edge(afterWrites, nodes.begin(writes.transactionOf[versions.head(i)]));
      graph.edge(afterReads, nodes.commit(writes.transactionOf[versions.head(i)]));
    }
  }

  /// Each transaction comes after all that had ended before its call. The chain of helper nodes has
  /// a node for each place at which transactions end and others are called after that.
  private void addTimes(BitSet ordered) {
    TransactionHistory history = writes.history;
    int[] ended = history.transactionsByEnd();
    int next = 0;
    int helper = NONE;
    boolean used = false;
    for (int t = 0; t < history.outcome.length; t++) {
      if (!ordered.get(t)) {
        continue;
      }
      for (; next < ended.length && history.end[ended[next]] < history.call[t]; next++) {
        if (!ordered.get(ended[next])) {
          continue;
        }
        if (helper == NONE || used) {
          int after = graph.node();
          if (helper != NONE) {
            graph.edge(helper, after);
          }
          helper = after;
          used = false;
        }
        graph.edge(nodes.commit(ended[next]), helper);
      }
      if (helper != NONE) {
        graph.edge(helper, nodes.begin(t));
        used = true;
      }
    }
  }

  private BitSet ordered() {
    BitSet ordered = (BitSet) writes.counted.clone();
    ordered.andNot(unordered);
    return ordered;
  }

  private BitSet writers() {
    BitSet writers = new BitSet();
    for (int step = 0; step < writes.transactionOf.length; step++) {
      if (writes.history.stepKind[step] != Step.Kind.READ) {
        writers.set(writes.transactionOf[step]);
      }
    }
    writers.and(ordered());
    return writers;
  }

  private void addSessions() {
    TransactionHistory history = writes.history;
    int[] before = history.previousOfProcess(ordered());
    for (int t = 0; t < before.length; t++) {
      if (before[t] != NONE) {
        follow(before[t], t);
      }
    }
  }
}
