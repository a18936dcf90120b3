package io.quorate.checker.session;

import static io.quorate.checker.session.Steps.INITIAL;
import static io.quorate.checker.session.Steps.NONE;

import io.quorate.checker.CounterExample;
import io.quorate.checker.session.CausalModel.Kind;
import io.quorate.checker.session.CausalOrder.Added;
import io.quorate.checker.session.CausalOrder.Link;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Looks for reads that causal consistency forbids.
///
/// Both kinds forbid that reads and writes cause each other in a circle, and that a read returns a
/// value that was replaced by a write which comes before the read.
///
/// With `causal-memory`, each session has one order of the writes that it has seen. If a write of a
/// key comes before a read that returned another one, it comes before that one. This may put
/// further writes before further reads, so the search repeats it until nothing is new. A circle is
/// a violation. `pram` does the same without causes: the reads of other sessions do not count.
final class CausalSearch {
  private final Steps steps;
  private final BooleanSupplier isTimeUp;

  CausalSearch(Steps steps, BooleanSupplier isTimeUp) {
    this.steps = steps;
    this.isTimeUp = isTimeUp;
  }

  Optional<CounterExample> violation(Kind kind) {
    return kind == Kind.PRAM ? violationOfPram() : violationOfCausality(kind);
  }

  private Optional<CounterExample> violationOfPram() {
    Optional<CounterExample> found = steps.readBeforeOwnWrite();
    List<List<Integer>> reads = reads();
    for (int session = 0; session < reads.size() && found.isEmpty(); session++) {
      found = findOneOrder(reads.get(session), CausalOrder.of(steps, session));
    }
    return found;
  }

  private Optional<CounterExample> violationOfCausality(Kind kind) {
    CausalOrder order = new CausalOrder(steps);
    if (!order.update()) {
      return new WriteOrder(steps, EnumSet.of(SessionGuarantee.WRITES_FOLLOW_READS), isTimeUp)
          .violation();
    }
    List<List<Integer>> reads = reads();
    Optional<CounterExample> found = Optional.empty();
    for (int i = 0; i < reads.size() && found.isEmpty(); i++) {
      found = addPairs(reads.get(i), order, false);
    }
    for (int i = 0; i < reads.size() && found.isEmpty() && kind == Kind.MEMORY; i++) {
      found = findOneOrder(reads.get(i), new CausalOrder(steps));
    }
    return found;
  }

  /// The reads of each session.
  private List<List<Integer>> reads() {
    List<List<Integer>> reads = new ArrayList<>();
    for (int session = 0; session < steps.sessions(); session++) {
      reads.add(new ArrayList<>());
    }
    for (int read = 0; read < steps.size(); read++) {
      if (steps.isRead(read)) {
        reads.get(steps.session.get(read)).add(read);
      }
    }
    return reads;
  }

  private Optional<CounterExample> findOneOrder(List<Integer> reads, CausalOrder order) {
    for (int before = -1; order.added() > before && !isTimeUp.getAsBoolean(); ) {
      before = order.added();
      if (!order.update()) {
        return Optional.of(explainCircle(order));
      }
      Optional<CounterExample> replaced = addPairs(reads, order, true);
      if (replaced.isPresent()) {
        return replaced;
      }
    }
    return Optional.empty();
  }

  /// Looks at the writes before each read. Of each session the last one is enough: what is true for
  /// an earlier one is true for it, too.
  ///
  /// @param adds whether these writes come before the one that the read returned
  /// @return the violation if one of them replaced that one
  private Optional<CounterExample> addPairs(List<Integer> reads, CausalOrder order, boolean adds) {
    for (int read : reads) {
      int source = steps.source.get(read);
      for (Accesses each : steps.accesses.get(steps.key.get(read))) {
        int write = each.writeBefore(order.until(read, each.session));
        if (write == NONE || write == source) {
          continue;
        }
        if (source == INITIAL || order.isBefore(source, write)) {
          return Optional.of(explain(write, read, order));
        }
        if (adds && !order.isBefore(write, source)) {
          order.add(write, source, read);
        }
      }
    }
    return Optional.empty();
  }

  /// The last pairs that were added form a circle. A binary search finds the first one that closes
  /// it.
  private CounterExample explainCircle(CausalOrder order) {
    int good = 0;
    int bad = order.added();
    while (bad - good > 1) {
      int middle = (good + bad) >>> 1;
      if (order.first(middle).update()) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    CausalOrder last = order.first(good);
    last.update();
    return explain(order.added(good).earlier(), order.added(good).because(), last);
  }

  /// Explains that a read returned what a write had replaced that comes before the read.
  private CounterExample explain(int write, int read, CausalOrder order) {
    int source = steps.source.get(read);
    Sentences sentences = new Sentences(steps);
    if (source != INITIAL) {
      String replaced = why(source, write, order, order.added(), sentences);
      sentences.say(
          "%s replaced %s: %s.".formatted(sentences.name(write), sentences.name(source), replaced));
    }
    String seen = why(write, read, order, order.added(), sentences);
    sentences.say(
        "%s comes after %s, but returned the %s value: %s."
            .formatted(
                sentences.name(read),
                sentences.name(write),
                source == INITIAL ? "initial" : "replaced",
                seen));
    return sentences.counterExample();
  }

  /// Why a write comes before a later step. Says before that why the added pairs are true that this
  /// needs.
  private String why(int write, int later, CausalOrder order, int addedMax, Sentences sentences) {
    List<String> reasons = new ArrayList<>();
    for (Link each : order.path(write, later, addedMax)) {
      if (each.added() == NONE) {
        reasons.add(sentences.order(each.later(), each.earlier()));
        continue;
      }
      Added pair = order.added(each.added());
      String reason = why(pair.earlier(), pair.because(), order, each.added(), sentences);
      String claim =
          "process %d sees %s before %s"
              .formatted(
                  steps.operation.get(pair.because()).process(),
                  sentences.name(pair.earlier()),
                  sentences.name(pair.later()));
      sentences.say("%s: %s.".formatted(claim, reason));
      reasons.add(claim);
    }
    return String.join(", and ", reasons);
  }
}
