package io.quorate.checker.graph;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Chooses between edges so that a graph has no cycle.
///
/// Each variable is a choice between two sets of edges, and clauses may connect variables. The
/// search learns a clause from each conflict (Marques-Silva and Sakallah, "GRASP"), and cycles are
/// conflicts. A literal is `2 * variable` for the first set of edges, and `2 * variable + 1` for
/// the second one. So `literal ^ 1` is its opposite.
public final class OrderSolver {
  /// The result of a search.
  public enum Result {
    /// There is a choice without a cycle.
    POSSIBLE,
    IMPOSSIBLE,
    TIME_UP
  }

  private static final int NONE = -1;
  private static final int CONFLICTS_PER_RESTART = 100;

  private final OrderKeeper keeper;
  private final BooleanSupplier isTimeUp;

  /// For each literal its edges, as pairs of nodes, and the clauses that watch it. Each clause
  /// watches its first two literals.
  private final List<IntList> edges = new ArrayList<>();

  private final List<IntList> watches = new ArrayList<>();
  private final List<int[]> clauses = new ArrayList<>();

  /// For each variable its true literal or [#NONE], the literal that is tried first, its level, and
  /// the clause that has implied it.
  private final IntList value = new IntList();

  private final IntList preferred = new IntList();
  private final IntList level = new IntList();
  private final IntList reason = new IntList();
  private final RecentFirst queue = new RecentFirst();

  /// True literals in the order in which they became true. For each level, the number of them and
  /// of edges before it.
  private final IntList trail = new IntList();

  private final IntList trailBefore = new IntList();
  private final IntList edgesBefore = new IntList();

  /// The number of literals whose consequences are known.
  private int done;

  /// The literals of the edges of the last cycle.
  private final IntList cycle = new IntList();

  private final BitSet cycleNodes = new BitSet();
  private final BitSet marked = new BitSet();
  private boolean impossible;

  /// @param fixed edges that are always there, without a cycle
  /// @param order a topological order of the nodes
  /// @param isTimeUp whether the search has to end
  public OrderSolver(Graph.Builder fixed, IntList order, BooleanSupplier isTimeUp) {
    keeper = new OrderKeeper(fixed, order);
    this.isTimeUp = isTimeUp;
  }

  /// Adds a variable.
  ///
  /// @return its first literal, which is tried first
  public int variable() {
    backtrack(0);
    int literal = 2 * value.size();
    queue.add();
    value.add(NONE);
    preferred.add(literal);
    level.add(NONE);
    reason.add(NONE);
    for (int i = 0; i < 2; i++) {
      edges.add(new IntList());
      watches.add(new IntList());
    }
    return literal;
  }

  /// Adds an edge that is there if a literal is true. The variable must be new.
  public void edge(int literal, int from, int to) {
    edges.get(literal).add(from);
    edges.get(literal).add(to);
  }

  /// Requires that at least one of the literals is true.
  public void clause(int... literals) {
    backtrack(0);
    if (IntStream.of(literals).anyMatch(this::isTrue)) {
      return;
    }
    int[] open = IntStream.of(literals).filter(each -> !isFalse(each)).toArray();
    if (open.length == 0) {
      impossible = true;
    } else if (open.length == 1) {
      assign(open[0], NONE);
    } else {
      addClause(open);
    }
  }

  /// The place of a node in an order without the opposite of any choice that was found.
  public int place(int node) {
    return keeper.place(node);
  }

  /// Whether a literal is true in the choice that was found.
  public boolean isTrue(int literal) {
    return value.get(literal / 2) == literal;
  }

  /// The nodes of all cycles that searches have found. If no choice is possible, these nodes and
  /// the edges between them prove it.
  public BitSet cycleNodes() {
    return cycleNodes;
  }

  /// Searches a choice. More variables may be added after that.
  public Result solve() {
    int conflicts = 0;
    while (!impossible) {
      int[] conflict = propagate();
      if (conflict.length > 0) {
        if (trailBefore.isEmpty()) {
          impossible = true;
          break;
        }
        learn(conflict);
        if (isTimeUp.getAsBoolean()) {
          return Result.TIME_UP;
        }
        if (++conflicts % CONFLICTS_PER_RESTART == 0) {
          backtrack(0);
        }
      } else {
        int variable = queue.next(value);
        if (variable == NONE) {
          return Result.POSSIBLE;
        }
        trailBefore.add(trail.size());
        edgesBefore.add(keeper.edges());
        assign(preferred.get(variable), NONE);
      }
    }
    return Result.IMPOSSIBLE;
  }

  private void assign(int literal, int byClause) {
    value.set(literal / 2, literal);
    preferred.set(literal / 2, literal);
    level.set(literal / 2, trailBefore.size());
    reason.set(literal / 2, byClause);
    trail.add(literal);
  }

  private void backtrack(int toLevel) {
    if (trailBefore.size() <= toLevel) {
      return;
    }
    int size = trailBefore.get(toLevel);
    for (int i = trail.size() - 1; i >= size; i--) {
      int variable = trail.get(i) / 2;
      value.set(variable, NONE);
      queue.free(variable);
    }
    trail.shorten(size);
    keeper.shorten(edgesBefore.get(toLevel));
    trailBefore.shorten(toLevel);
    edgesBefore.shorten(toLevel);
    done = size;
  }

  /// Adds the edges of all true literals, and makes the literals true that clauses need.
  ///
  /// @return a clause whose literals are all false, or an empty one
  private int[] propagate() {
    while (done < trail.size()) {
      int literal = trail.get(done++);
      int[] conflict = addEdges(literal);
      if (conflict.length == 0) {
        conflict = visitClauses(literal ^ 1);
      }
      if (conflict.length > 0) {
        return conflict;
      }
    }
    return new int[0];
  }

  private int[] addEdges(int literal) {
    IntList own = edges.get(literal);
    for (int i = 0; i < own.size(); i += 2) {
      if (!keeper.add(own.get(i), own.get(i + 1), literal, cycle, cycleNodes)) {
        cycle.add(literal);
        return opposites(cycle);
      }
    }
    return new int[0];
  }

  private static int[] opposites(IntList literals) {
    BitSet opposites = new BitSet();
    for (int i = 0; i < literals.size(); i++) {
      opposites.set(literals.get(i) ^ 1);
    }
    return opposites.stream().toArray();
  }

  /// Looks at the clauses that watch a literal which has become false.
  private int[] visitClauses(int literal) {
    IntList watching = watches.get(literal);
    int kept = 0;
    for (int i = 0; i < watching.size(); i++) {
      int number = watching.get(i);
      int[] clause = clauses.get(number);
      if (clause[0] == literal) {
        clause[0] = clause[1];
        clause[1] = literal;
      }
      if (!isTrue(clause[0]) && watchAnother(clause, number)) {
        continue;
      }
      watching.set(kept++, number);
      if (isFalse(clause[0])) {
        for (i++; i < watching.size(); i++) {
          watching.set(kept++, watching.get(i));
        }
        watching.shorten(kept);
        return clause;
      }
      if (!isTrue(clause[0])) {
        assign(clause[0], number);
      }
    }
    watching.shorten(kept);
    return new int[0];
  }

  private boolean isFalse(int literal) {
    return isTrue(literal ^ 1);
  }

  private boolean watchAnother(int[] clause, int number) {
    for (int i = 2; i < clause.length; i++) {
      if (!isFalse(clause[i])) {
        int other = clause[i];
        clause[i] = clause[1];
        clause[1] = other;
        watches.get(other).add(number);
        return true;
      }
    }
    return false;
  }

  private int addClause(int[] literals) {
    clauses.add(literals);
    watches.get(literals[0]).add(clauses.size() - 1);
    watches.get(literals[1]).add(clauses.size() - 1);
    return clauses.size() - 1;
  }

  /// Learns a clause with only one literal of the current level, goes back to the level before
  /// which this literal must have been true, and makes it true.
  private void learn(int[] conflict) {
    IntList learned = new IntList();
    learned.add(NONE);
    IntList visited = new IntList();
    int open = 0;
    int index = trail.size();
    int[] clause = conflict;
    int implied = NONE;
    do {
      for (int literal : clause) {
        int variable = literal / 2;
        if (literal == implied || marked.get(variable) || level.get(variable) == 0) {
          continue;
        }
        marked.set(variable);
        visited.add(variable);
        if (level.get(variable) == trailBefore.size()) {
          open++;
        } else {
          learned.add(literal);
        }
      }
      do {
        implied = trail.get(--index);
      } while (!marked.get(implied / 2));
      int by = reason.get(implied / 2);
      clause = by == NONE ? new int[0] : clauses.get(by);
      open--;
    } while (open > 0);
    learned.set(0, implied ^ 1);
    marked.clear();
    for (int i = 0; i < visited.size(); i++) {
      queue.touch(visited.get(i));
    }
    add(learned.toArray());
  }

  private void add(int[] learned) {
    int highest = 1;
    for (int i = 2; i < learned.length; i++) {
      if (level.get(learned[i] / 2) > level.get(learned[highest] / 2)) {
        highest = i;
      }
    }
    if (learned.length == 1) {
      backtrack(0);
      assign(learned[0], NONE);
      return;
    }
    int second = learned[highest];
    learned[highest] = learned[1];
    learned[1] = second;
    backtrack(level.get(second / 2));
    assign(learned[0], addClause(learned));
  }
}
