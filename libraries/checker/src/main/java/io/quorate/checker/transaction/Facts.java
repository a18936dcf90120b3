package io.quorate.checker.transaction;

import io.quorate.checker.transaction.Argument.Claim;
import io.quorate.checker.transaction.Explanation.By;
import io.quorate.checker.transaction.ObservedKey.Form;
import io.quorate.checker.transaction.Step.Kind;
import java.util.ArrayList;
import java.util.List;

/// What a small history says about the order of its transactions, in words.
final class Facts {
  private static final int NONE = Writes.NONE;

  private final Accesses accesses;
  private final Isolation level;
  private final TransactionHistory history;
  private final Writes writes;
  private final Nodes nodes;

  Facts(Accesses accesses, Isolation level) {
    this.accesses = accesses;
    this.level = level;
    history = accesses.history();
    writes = accesses.writes();
    nodes = new Nodes(history.outcome.length, level.isSnapshotIsolation());
  }

  Nodes nodes() {
    return nodes;
  }

  /// The first transaction commits before the second one begins.
  Claim follows(By first, By second, List<Claim> premises, String reason, Object... parts) {
    return claim(
        nodes.commit(first.transaction()),
        nodes.begin(second.transaction()),
        nodes.snapshots() ? "%s committed before %s began: " : "%s before %s: ",
        first,
        second,
        premises,
        reason,
        parts);
  }

  /// The first transaction begins before the second one commits.
  Claim misses(By first, By second, List<Claim> premises, String reason, Object... parts) {
    return claim(
        nodes.begin(first.transaction()),
        nodes.commit(second.transaction()),
        nodes.snapshots() ? "%s began before %s committed: " : "%s before %s: ",
        first,
        second,
        premises,
        reason,
        parts);
  }

  private static Claim claim(
      int from,
      int to,
      String order,
      By first,
      By second,
      List<Claim> premises,
      String reason,
      Object... parts) {
    List<Object> all = new ArrayList<>(List.of(first, second));
    all.addAll(List.of(parts));
    return new Claim(from, to, order + reason, all, premises);
  }

  /// The order of the transactions of each process, or that of time.
  List<Claim> places() {
    List<Claim> claims = new ArrayList<>();
    for (int one = 0; one < history.outcome.length; one++) {
      for (int other = 0; other < history.outcome.length; other++) {
        By first = new By(one, By.NO_STEP);
        By second = new By(other, By.NO_STEP);
        if (one == other || !writes.counted.get(one) || !writes.counted.get(other)) {
          continue;
        }
        if (level.needsRealTime() && history.end[one] < history.call[other]) {
          claims.add(
              follows(first, second, List.of(), "it had ended before %s was called.", second));
        } else if (!level.needsRealTime()
            && level.needsSessions()
            && history.process[one] == history.process[other]
            && one < other) {
          claims.add(
              follows(
                  first, second, List.of(), "process %d called it first.", history.process[one]));
        }
      }
    }
    return claims;
  }

  /// For each read that a transaction answered, that this one comes first.
  List<Claim> sources() {
    Reads reads = accesses.reads();
    List<Claim> claims = new ArrayList<>();
    for (int read = 0; read < reads.size(); read++) {
      if (reads.version(read) >= 0) {
        claims.add(source(read));
      }
    }
    return claims;
  }

  Claim source(int read) {
    int step = accesses.reads().step(read);
    By writer = writes.by(accesses.reads().version(read));
    Step written = history.step(writer.step());
    return follows(
        writer,
        writes.by(step),
        List.of(),
        written.kind() == Kind.APPEND
            ? "%s has read its append of %s to %s."
            : "%s has read its write of %s to %s.",
        writes.by(step),
        written.value(),
        history.label(writer.step()));
  }

  /// The order of the appends that somebody has read, and of those that came after them.
  List<Claim> lists() {
    List<Claim> claims = new ArrayList<>();
    for (ObservedKey key : history.keys) {
      if (key.form != Form.LIST || key.longestReader == NONE) {
        continue;
      }
      By reader = writes.by(key.longestReader);
      List<Integer> appends = writes(key.number);
      for (int first : appends) {
        for (int second : appends) {
          int one = accesses.lists().position(first);
          int other = accesses.lists().position(second);
          if (writes.transactionOf[first] != writes.transactionOf[second]
              && one > 0
              && (other == 0 || one < other)) {
            claims.add(
                follows(
                    writes.by(first),
                    writes.by(second),
                    List.of(),
                    other == 0
                        ? "%s has read its append of %s to %s, but not yet that of %s."
                        : "%s has read its append of %s to %s before that of %s.",
                    reader,
                    history.step(first).value(),
                    key.label(),
                    history.step(second).value()));
          }
        }
      }
    }
    return claims;
  }

  /// The last writes of all transactions to a key.
  List<Integer> versions(int key) {
    return writes(key).stream().filter(writes::lasts).toList();
  }

  private List<Integer> writes(int key) {
    List<Integer> steps = new ArrayList<>();
    for (int step = 0; step < history.stepKey.length; step++) {
      if (history.stepKey[step] == key
          && history.stepKind[step] != Kind.READ
          && writes.counted.get(writes.transactionOf[step])) {
        steps.add(step);
      }
    }
    return steps;
  }

  /// For each read the transactions that wrote the key later, as far as that is clear.
  List<Claim> missed() {
    Reads reads = accesses.reads();
    List<Claim> claims = new ArrayList<>();
    for (int read = 0; read < reads.size(); read++) {
      int step = reads.step(read);
      boolean list = history.keys.get(reads.key(read)).form == Form.LIST;
      if (!list && reads.version(read) != Reads.INITIAL) {
        continue;
      }
      for (int version : versions(reads.key(read))) {
        int position = accesses.lists().position(version);
        boolean missed = !list || position == 0 || position > history.stepValue[step];
        if (missed && writes.transactionOf[version] != writes.transactionOf[step]) {
          claims.add(
              misses(
                  writes.by(step),
                  writes.by(version),
                  List.of(),
                  "it read %s from %s, without the %s that %s %s.",
                  history.step(step).value(),
                  history.label(step),
                  history.step(version).value(),
                  writes.by(version),
                  list ? "appended" : "wrote"));
        }
      }
    }
    return claims;
  }
}
