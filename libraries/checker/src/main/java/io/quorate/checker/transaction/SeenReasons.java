package io.quorate.checker.transaction;

import io.quorate.checker.transaction.Argument.Claim;
import io.quorate.checker.transaction.Explanation.By;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Explains a violation of a level up to `causal-convergent`, see [SeenOrder].
final class SeenReasons {
  private final Isolation level;
  private final Facts facts;
  private final TransactionHistory history;
  private final Writes writes;
  private final Reads reads;

  /// The transactions that others have seen.
  private final Argument seen;

  private final Argument all;

  /// The node that stands for the initial versions.
  private final int initial;

  SeenReasons(Accesses accesses, Isolation level) {
    this.level = level;
    facts = new Facts(accesses, level);
    history = accesses.history();
    writes = accesses.writes();
    reads = accesses.reads();
    initial = facts.nodes().size();
    seen = new Argument(initial + 1);
    all = new Argument(initial + 1);
  }

  Explanation explain() {
    if (level.implies(Isolation.READ_COMMITTED)) {
      facts.sources().forEach(seen::add);
    }
    facts.places().forEach(seen::add);
    Explanation explanation = new Explanation(history);
    List<Claim> cycle = seen.cycle();
    if (cycle.isEmpty()) {
      addAll();
      cycle = all.cycle();
    }
    if (cycle.isEmpty()) {
      return explanation.sayNothingBetter(writes.counted);
    }
    Argument.tell(cycle, explanation);
    if (cycle.stream().noneMatch(each -> each.to() == initial)) {
      explanation.say("So %s would come before itself.", new By(cycle.get(0).from(), By.NO_STEP));
    }
    return explanation;
  }

  private void addAll() {
    if (level.implies(Isolation.READ_COMMITTED)) {
      facts.sources().forEach(all::add);
    }
    facts.places().forEach(all::add);
    facts.lists().forEach(all::add);
    if (!level.implies(Isolation.MONOTONIC_ATOMIC_VIEW)) {
      return;
    }
    for (int read = 0; read < reads.size(); read++) {
      for (int version : facts.versions(reads.key(read))) {
        addOlder(version, read);
      }
    }
  }

  /// If the reader has seen a version, it is not newer than the one that it read.
  private void addOlder(int version, int read) {
    int step = reads.step(read);
    int reader = writes.transactionOf[step];
    int writer = writes.transactionOf[version];
    if (writer == reader
        || reads.version(read) == version
        || reads.version(read) == Reads.SEVERAL) {
      return;
    }
    Optional<List<Claim>> path = path(writer, reader, read);
    if (path.isEmpty()) {
      return;
    }
    if (reads.version(read) == Reads.INITIAL) {
      all.add(new Claim(initial, writer, "", List.of(), List.of()));
      all.add(
          new Claim(
              writer,
              initial,
              history.keys.get(reads.key(read)).form == ObservedKey.Form.LIST
                  ? "%s read %s from %s, but it had seen %s, which appended %s."
                  : "%s read %s from %s, but it had seen %s, which wrote %s.",
              List.of(
                  writes.by(step),
                  history.step(step).value(),
                  history.label(step),
                  writes.by(version),
                  history.step(version).value()),
              path.get()));
    } else {
      By newer = writes.by(reads.version(read));
      all.add(
          facts.follows(
              writes.by(version),
              newer,
              path.get(),
              "both wrote %s, and %s, which had seen %s, read %s from %s.",
              history.label(step),
              writes.by(step),
              writes.by(version),
              history.step(step).value(),
              newer));
    }
  }

  /// Why the reader has seen the writer, if it has.
  private Optional<List<Claim>> path(int writer, int reader, int read) {
    if (level == Isolation.CAUSAL_CONVERGENT) {
      return seen.isBefore(writer, reader)
          ? Optional.of(seen.path(writer, reader))
          : Optional.empty();
    }
    if (level == Isolation.READ_ATOMIC
        && history.process[writer] == history.process[reader]
        && writer < reader) {
      return Optional.of(seen.path(writer, reader));
    }
    int end = level == Isolation.READ_ATOMIC ? reads.first(reader + 1) : read;
    List<Claim> sources = new ArrayList<>();
    for (int other = reads.first(reader); other < end && sources.isEmpty(); other++) {
      int version = reads.version(other);
      if (version >= 0 && writes.transactionOf[version] == writer) {
        sources.add(facts.source(other));
      }
    }
    return sources.isEmpty() ? Optional.empty() : Optional.of(sources);
  }
}
