package io.quorate.checker.transaction;

import io.quorate.checker.graph.Graph;
import io.quorate.checker.graph.IntList;
import io.quorate.checker.graph.OrderSolver;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Searches an order if several transactions wrote the same value, so that it is not known from
/// which one others have read.
///
/// The search chooses a source for each of these reads. If there is no order then, it learns which
/// of the choices cannot be true together, and chooses again.
final class SourceSearch {
  private final Accesses accesses;
  private final Reads reads;
  private final Supplier<Finding> search;
  private final OrderSolver solver;
  private final List<Choice> choices = new ArrayList<>();

  /// The sources that a read may have, the most likely one first.
  ///
  /// @param literals for each source the literal that is true if the search may choose it
  private record Choice(int read, List<Integer> versions, List<Integer> literals) {}

  /// @param search decides whether there is an order with the sources that are chosen
  SourceSearch(Accesses accesses, Supplier<Finding> search, BooleanSupplier isTimeUp) {
    this.accesses = accesses;
    this.reads = accesses.reads();
    this.search = search;
    solver = new OrderSolver(new Graph.Builder(0), new IntList(), isTimeUp);
    for (int read = 0; read < reads.size(); read++) {
      if (reads.version(read) == Reads.SEVERAL) {
        List<Integer> versions = versions(read);
        List<Integer> literals = versions.stream().map(each -> solver.variable()).toList();
        solver.clause(literals.stream().mapToInt(Integer::intValue).toArray());
        choices.add(new Choice(read, versions, literals));
      }
    }
  }

  /// All versions with the value that was read. Those that were written shortly before the read
  /// ended come first.
  private List<Integer> versions(int read) {
    Writes writes = accesses.writes();
    TransactionHistory history = accesses.history();
    int step = reads.step(read);
    int reader = writes.transactionOf[step];
    int[] ends = history.hasTimes() ? history.end : history.progress();
    List<Integer> versions = new ArrayList<>();
    for (int writer = writes.writer(history.valueRead(step));
        writer != Writes.NONE;
        writer = writes.sameValue(writer)) {
      if (writes.lasts(writer) && writes.transactionOf[writer] != reader) {
        versions.add(writer);
      }
    }
    versions.sort(
        Comparator.comparingInt(each -> {
          int end = ends[writes.transactionOf[each]];
          return end <= ends[reader] ? ends[reader] - end : end;
        }));
    if (history.stepValue[step] == TransactionHistory.INITIAL) {
      versions.add(Reads.INITIAL);
    }
    return versions;
  }

  Finding run() {
    BitSet involved = new BitSet();
    while (true) {
      switch (solver.solve()) {
        case IMPOSSIBLE -> {
          return new Finding.Violation(involved);
        }
        case TIME_UP -> {
          return Finding.Open.timeUp();
        }
        case POSSIBLE -> {}
      }
      List<Integer> chosen = choose();
      Finding finding = search.get();
      if (!(finding instanceof Finding.Violation violation)) {
        return finding;
      }
      involved.or(violation.transactions());
      List<Integer> conflict = keepOnly(violation.transactions(), chosen);
      if (conflict.size() < chosen.size() && !(search.get() instanceof Finding.Violation)) {
        conflict = chosen;
      }
      solver.clause(conflict.stream().mapToInt(literal -> literal ^ 1).toArray());
    }
  }

  /// Gives each read its most likely source that is still possible.
  ///
  /// @return the literals of the sources
  private List<Integer> choose() {
    List<Integer> chosen = new ArrayList<>();
    for (Choice each : choices) {
      int index = 0;
      while (!solver.isTrue(each.literals.get(index))) {
        index++;
      }
      chosen.add(each.literals.get(index));
      reads.choose(each.read, each.versions.get(index));
    }
    return chosen;
  }

  /// Forgets the sources of all reads that do not take part in a violation.
  ///
  /// @return the literals of the others
  private List<Integer> keepOnly(BitSet transactions, List<Integer> chosen) {
    List<Integer> kept = new ArrayList<>();
    for (int i = 0; i < choices.size(); i++) {
      int read = choices.get(i).read;
      if (transactions.get(accesses.writes().transactionOf[reads.step(read)])) {
        kept.add(chosen.get(i));
      } else {
        reads.choose(read, Reads.SEVERAL);
      }
    }
    return kept;
  }
}
