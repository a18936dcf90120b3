package io.quorate.checker.transaction;

import io.quorate.checker.transaction.Argument.Claim;
import io.quorate.checker.transaction.Explanation.By;
import io.quorate.checker.transaction.ObservedKey.Form;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Explains a violation of a level from `snapshot-isolation`, see [OrderSearch].
///
/// Two transactions that wrote the same key came one after the other. If one order closes a cycle,
/// the other one is true. If neither does, both are tried.
final class OrderReasons {
  private static final int SUPPOSITIONS_MAX = 3;

  private final Facts facts;
  private final TransactionHistory history;
  private final Writes writes;
  private final Reads reads;
  private final List<Pair> pairs = new ArrayList<>();

  /// Two versions of a key whose order the history does not show.
  private record Pair(int one, int other) {
    Pair reversed() {
      return new Pair(other, one);
    }
  }

  /// A claim that would follow from an order of two versions, but closes a cycle.
  private record Contradiction(Pair order, Claim claim, int sentences) {}

  OrderReasons(Accesses accesses, Isolation level) {
    facts = new Facts(accesses, level);
    history = accesses.history();
    writes = accesses.writes();
    reads = accesses.reads();
    for (ObservedKey key : history.keys) {
      List<Integer> versions = facts.versions(key.number);
      for (int one : versions) {
        for (int other : versions) {
          boolean open =
              key.form != Form.LIST
                  || accesses.lists().position(one) + accesses.lists().position(other) == 0;
          if (one < other && open) {
            pairs.add(new Pair(one, other));
          }
        }
      }
    }
  }

  Explanation explain() {
    Argument argument = new Argument(facts.nodes().size());
    for (int t = 0; t < history.outcome.length; t++) {
      argument.add(
          new Claim(facts.nodes().begin(t), facts.nodes().commit(t), "", List.of(), List.of()));
    }
    facts.places().forEach(argument::add);
    facts.sources().forEach(argument::add);
    facts.lists().forEach(argument::add);
    facts.missed().forEach(argument::add);
    Explanation explanation = new Explanation(history);
    if (!refute(argument, pairs, explanation, SUPPOSITIONS_MAX)) {
      return new Explanation(history).sayNothingBetter(writes.counted);
    }
    return explanation;
  }

  /// Shows that an argument leads to a cycle.
  ///
  /// @param suppositions so many pairs may be tried in both orders
  private boolean refute(
      Argument argument, List<Pair> open, Explanation explanation, int suppositions) {
    List<Pair> rest = new ArrayList<>(open);
    while (argument.cycle().isEmpty()) {
      Optional<Contradiction> found = contradiction(argument, rest);
      if (found.isEmpty()) {
        return suppositions > 0 && tryBoth(argument, rest, explanation, suppositions - 1);
      }
      Pair wrong = found.get().order;
      rest.remove(wrong);
      rest.remove(wrong.reversed());
      conclude(argument, found.get());
    }
    List<Claim> cycle = argument.cycle();
    Argument.tell(cycle, explanation);
    explanation.say(
        "So %s would come before itself.",
        new By(facts.nodes().transaction(cycle.get(0).from()), By.NO_STEP));
    return true;
  }

  /// The order that can be excluded with the fewest sentences.
  private Optional<Contradiction> contradiction(Argument argument, List<Pair> open) {
    return open.stream()
        .flatMap(pair -> Stream.of(pair, pair.reversed()))
        .flatMap(pair ->
            consequences(pair, List.of()).stream()
                .filter(claim -> argument.isBefore(claim.to(), claim.from()))
                .map(claim ->
                    new Contradiction(pair, claim, argument.sentences(claim.to(), claim.from()))))
        .min(Comparator.comparingInt(Contradiction::sentences));
  }

  /// What follows if the first version of a pair is the older one.
  private List<Claim> consequences(Pair order, List<Claim> premises) {
    By older = writes.by(order.one);
    By newer = writes.by(order.other);
    Object key = history.label(order.one);
    List<Claim> claims = new ArrayList<>();
    claims.add(facts.follows(older, newer, premises, "it wrote %s first.", key));
    for (int read = 0; read < reads.size(); read++) {
      int step = reads.step(read);
      if (reads.version(read) == order.one && writes.transactionOf[step] != newer.transaction()) {
        claims.add(
            facts.misses(
                writes.by(step),
                newer,
                premises,
                "it read %s from %s, which %s replaced later by %s.",
                history.step(step).value(),
                key,
                newer,
                history.step(order.other).value(),
                older));
      }
    }
    return claims;
  }

  /// Adds the opposite of an order that would close a cycle.
  private void conclude(Argument argument, Contradiction found) {
    Pair order = found.order.reversed();
    By older = writes.by(order.one);
    By newer = writes.by(order.other);
    List<Claim> reason = argument.path(found.claim.to(), found.claim.from());
    Object key = history.label(order.one);
    boolean byRead =
        found.claim.from() != facts.nodes().commit(newer.transaction())
            || found.claim.to() != facts.nodes().begin(older.transaction());
    if (byRead) {
      Object reader = found.claim.parts().get(0);
      reason =
          List.of(
              facts.follows(
                  older,
                  newer,
                  reason,
                  "both wrote %s, and %s, which comes after %s, read the value of %s.",
                  key,
                  reader,
                  older,
                  newer));
    } else if (facts.nodes().snapshots()) {
      reason =
          List.of(
              facts.follows(older, newer, reason, "both wrote %s, so they did not overlap.", key));
    }
    reason.forEach(argument::add);
    consequences(order, reason).stream().skip(1).forEach(argument::add);
  }

  /// Tries both orders of a pair for which neither is excluded yet.
  private boolean tryBoth(
      Argument argument, List<Pair> open, Explanation explanation, int suppositions) {
    for (Pair pair : open) {
      List<Pair> rest = new ArrayList<>(open);
      rest.remove(pair);
      Explanation both = new Explanation(history);
      if (trySupposition(argument, pair, rest, both, suppositions)
          && trySupposition(argument, pair.reversed(), rest, both, suppositions)) {
        explanation.addAll(both);
        return true;
      }
    }
    return false;
  }

  private boolean trySupposition(
      Argument argument, Pair order, List<Pair> rest, Explanation explanation, int suppositions) {
    explanation.say(
        "Suppose that %s wrote %s before %s did.",
        writes.by(order.one), history.label(order.one), writes.by(order.other));
    Argument more = argument.copy();
    consequences(order, List.of()).forEach(more::add);
    return refute(more, rest, explanation, suppositions);
  }
}
