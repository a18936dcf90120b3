package io.quorate.checker.transaction;

import io.quorate.checker.graph.Clocks;
import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.graph.Paths;
import io.quorate.checker.graph.ShortestCycle;
import io.quorate.checker.graph.TopologicalOrder;
import io.quorate.checker.transaction.Step.Kind;
import java.util.BitSet;

/// Decides the levels up to `causal-convergent` (Biswas and Enea, "On the complexity of checking
/// transactional consistency").
///
/// If a transaction reads a version of a key, and has *seen* another transaction that wrote the
/// key, this one came earlier than the writer of the version. Each level has its own meaning of
/// "seen", which does not depend on the order that is searched. So there is an order if and only if
/// these edges form no cycle with the known ones.
final class SeenOrder {
  private static final int NONE = Writes.NONE;

  private final Isolation level;
  private final Writes writes;
  private final Lists lists;
  private final Reads reads;
  private final TransactionHistory history;
  private final Graph.Builder graph;

  /// Stands for the initial versions, which come before all others.
  private final int initial;

  /// The number of edges between transactions that the later one knows of.
  private int seenEdges;

  /// The number of edges that do not follow from what a transaction has seen.
  private int knownEdges;

  /// For each other edge the transaction that has shown it.
  private final IntList witnesses = new IntList();

  /// For each key a read of the current transaction, and for each read another one of the same key.
  private final int[] readOfKey;

  private final int[] nextOfKey;

  SeenOrder(Accesses accesses, Isolation level) {
    this.level = level;
    writes = accesses.writes();
    lists = accesses.lists();
    reads = accesses.reads();
    history = accesses.history();
    initial = history.outcome.length;
    graph = new Graph.Builder(initial + 1);
    readOfKey = Writes.none(history.keys.size());
    nextOfKey = Writes.none(reads.size());
  }

  Finding run() {
    if (level.needsSessions()) {
      addSessions();
    }
    if (level.implies(Isolation.READ_COMMITTED)) {
      addReads();
    }
    seenEdges = graph.edges();
    IntList order = order(graph.build());
    boolean inOrder = order.size() == graph.size();
    addLists();
    knownEdges = graph.edges();
    if (inOrder) {
      switch (level) {
        case READ_UNCOMMITTED, READ_COMMITTED -> {}
        case MONOTONIC_ATOMIC_VIEW -> addSources(true);
        case READ_ATOMIC -> {
          addSources(false);
          addEarlierOfProcess();
        }
        default -> addCauses(order);
      }
    }
    Graph full = graph.build();
    IntList proof = order(full);
    return proof.size() == full.size()
        ? new Finding.Order(proof)
        : new Finding.Violation(evidence(full));
  }

  private static IntList order(Graph graph) {
    return TopologicalOrder.of(graph, new int[graph.size()]);
  }

  private void addSessions() {
    int[] before = history.previousOfProcess(writes.counted);
    for (int t = 0; t < before.length; t++) {
      if (before[t] != NONE) {
        graph.edge(before[t], t);
      }
    }
  }

  private void addReads() {
    for (int t = 0; t < initial; t++) {
      for (int read = reads.first(t); read < reads.first(t + 1); read++) {
        if (reads.version(read) >= 0) {
          graph.edge(writes.transactionOf[reads.version(read)], t);
        }
      }
    }
  }

  /// Lists show the order of their appends. Those that nobody has read come after them.
  private void addLists() {
    int[] last = Writes.none(history.keys.size());
    for (int key = 0; key < last.length; key++) {
      for (int append : lists.appends(key)) {
        if (append != NONE) {
          follow(last[key], writes.transactionOf[append]);
          last[key] = writes.transactionOf[append];
        }
      }
    }
    for (int step = 0; step < history.stepKey.length; step++) {
      if (history.stepKind[step] == Kind.APPEND
          && writes.lasts(step)
          && lists.position(step) == 0) {
        follow(last[history.stepKey[step]], writes.transactionOf[step]);
      }
    }
  }

  private void follow(int first, int second) {
    if (first != NONE && first != second) {
      graph.edge(first, second);
    }
  }

  /// The witness has read a version after it had seen another version of the key.
  private void addSeen(int seen, int read, int witness) {
    int version = reads.version(read);
    int writer = writes.transactionOf[seen];
    if (version == Reads.SEVERAL || version == seen || writer == witness) {
      return;
    }
    if (version == Reads.INITIAL) {
      graph.edge(writer, initial);
      graph.edge(initial, writer);
      witnesses.add(witness);
      witnesses.add(witness);
    } else if (!isListOrder(seen, version)) {
      graph.edge(writer, writes.transactionOf[version]);
      witnesses.add(witness);
    }
  }

  /// Whether a list shows the order already.
  private boolean isListOrder(int first, int second) {
    return lists.position(first) > 0 && lists.position(first) < lists.position(second);
  }

  /// A transaction has seen the transactions that it has read from.
  ///
  /// @param earlier whether it has seen them only after it has read from them
  private void addSources(boolean earlier) {
    SortedWrites sorted = new SortedWrites(writes);
    int[] sourceOf = Writes.none(history.outcome.length);
    for (int t = 0; t < initial; t++) {
      int first = reads.first(t);
      int end = reads.first(t + 1);
      if (end - first < 2) {
        continue;
      }
      for (int read = end - 1; read >= first; read--) {
        nextOfKey[read] = readOfKey[reads.key(read)];
        readOfKey[reads.key(read)] = read;
      }
      for (int read = first; read < end; read++) {
        int version = reads.version(read);
        if (version >= 0 && sourceOf[writes.transactionOf[version]] != t) {
          sourceOf[writes.transactionOf[version]] = t;
          addSource(sorted, writes.transactionOf[version], earlier ? read + 1 : first, end, t);
        }
      }
      for (int read = first; read < end; read++) {
        readOfKey[reads.key(read)] = NONE;
      }
    }
  }

  /// Goes through the writes of the source or through the reads of the transaction, whatever is
  /// less.
  private void addSource(SortedWrites sorted, int source, int from, int end, int transaction) {
    if (sorted.size(source) < end - from) {
      for (int i = sorted.first(source); i < sorted.first(source + 1); i++) {
        int written = sorted.step(i);
        for (int read = readOfKey[history.stepKey[written]]; read != NONE; read = nextOfKey[read]) {
          if (read >= from) {
            addSeen(written, read, transaction);
          }
        }
      }
    } else {
      for (int read = from; read < end; read++) {
        int written = sorted.find(source, reads.key(read));
        if (written != NONE) {
          addSeen(written, read, transaction);
        }
      }
    }
  }

  /// A transaction has seen the earlier ones of its process. The last one that wrote a key is
  /// enough.
  private void addEarlierOfProcess() {
    Lines lines = Lines.ofProcesses(writes, new BitSet());
    int[] lastOfKey = Writes.none(history.keys.size());
    for (int t : lines.transactions()) {
      for (int read = reads.first(t); read < reads.first(t + 1); read++) {
        int last = lastOfKey[reads.key(read)];
        if (last != NONE && lines.line(writes.transactionOf[last]) == lines.line(t)) {
          addSeen(last, read, t);
        }
      }
      for (int step = history.firstStep[t]; step < history.endOfSteps[t]; step++) {
        if (writes.lasts(step)) {
          lastOfKey[history.stepKey[step]] = step;
        }
      }
    }
  }

  /// A transaction has seen all that lead to it. The last one of each process that wrote a key is
  /// enough.
  private void addCauses(IntList order) {
    Graph seen = graph.build(seenEdges);
    Lines lines =
        Lines.ofOrder(new Nodes(initial, false), seenWriters(seen), seen, order)
            .orElseGet(() -> Lines.ofProcesses(writes, new BitSet()));
    VersionsByLine index = new VersionsByLine(writes, lines, key -> true);
    int[] line = new int[initial];
    int[] position = new int[initial];
    for (int t = 0; t < initial; t++) {
      line[t] = lines.line(t);
      position[t] = lines.position(t);
    }
    new Clocks(lines.size(), line, position)
        .visit(
            seen,
            order,
            (node, clock) -> {
              if (node != initial) {
                addCauses(node, clock, index);
              }
            });
  }

  /// The transactions that have written something and were seen by others.
  private BitSet seenWriters(Graph seen) {
    BitSet writers = new BitSet();
    for (int step = 0; step < history.stepKey.length; step++) {
      if (writes.lasts(step)) {
        writers.set(writes.transactionOf[step]);
      }
    }
    for (int t = writers.nextSetBit(0); t >= 0; t = writers.nextSetBit(t + 1)) {
      if (seen.firstEdge(t) == seen.firstEdge(t + 1)) {
        writers.clear(t);
      }
    }
    return writers;
  }

  private void addCauses(int transaction, int[] clock, VersionsByLine index) {
    for (int read = reads.first(transaction); read < reads.first(transaction + 1); read++) {
      int key = reads.key(read);
      for (int group = index.firstGroup(key); group < index.firstGroup(key + 1); group++) {
        int last = index.last(group, clock[index.line(group)], transaction);
        if (last != NONE) {
          addSeen(last, read, transaction);
        }
      }
    }
  }

  /// The transactions of a short cycle, and those that have shown its edges.
  private BitSet evidence(Graph full) {
    BitSet transactions = new BitSet();
    int[] cycle = ShortestCycle.of(full, full.size());
    Paths paths = new Paths(full);
    for (int i = 0; i < cycle.length; i++) {
      transactions.set(cycle[i]);
      int edge = full.find(cycle[i], cycle[(i + 1) % cycle.length]);
      if (edge >= knownEdges) {
        int witness = witnesses.get(edge - knownEdges);
        int seen = cycle[i] == initial ? cycle[(i + 1) % cycle.length] : cycle[i];
        for (int node : paths.shortest(seen, witness, seenEdges)) {
          transactions.set(node);
        }
      }
    }
    transactions.clear(initial);
    return transactions;
  }
}
