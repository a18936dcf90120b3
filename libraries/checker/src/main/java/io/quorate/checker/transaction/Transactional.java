package io.quorate.checker.transaction;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Model;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.transaction.Judge.Judgement;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// An isolation level for transactions that read, write and append.
///
/// In a [History], a transaction is an operation named `txn`. Its argument and its result are lists
/// of [Step]s. A [TransactionHistory] needs much less memory.
@API(status = STABLE)
public record Transactional(Isolation level) implements Model {
  static final String NAME = "txn";

  @Override
  public Optional<String> objection(Operation operation) {
    if (!operation.name().equals(NAME)) {
      return Optional.of(
          "this model has no operation '%s'; it has %s".formatted(operation.name(), NAME));
    }
    boolean steps =
        operation.argument() instanceof List<?> list
            && list.stream().allMatch(Step.class::isInstance);
    return steps
        ? Optional.empty()
        : Optional.of("%s is no list of steps".formatted(operation.argument()));
  }

  @Override
  public Verdict check(History history, Limit limit) {
    return check(TransactionHistory.of(history), limit);
  }

  /// Checks a history.
  ///
  /// @throws IllegalArgumentException if the level needs times, and the history has none
  public Verdict check(TransactionHistory history, Limit limit) {
    Judgement judgement = judge(history, limit);
    if (judgement instanceof Judgement.Forbidden forbidden) {
      return new Verdict.Violated(forbidden.why().counterExample());
    }
    return judgement instanceof Judgement.Open open
        ? new Verdict.Undecided(open.limit(), 0, history.size())
        : new Verdict.Holds();
  }

  /// An order of the transactions that proves that the level allows the history, if it does.
  /// Unknown transactions that did not take effect are not part of it.
  ///
  /// Under snapshot isolation, the order is that of the snapshots. The places of call and answer
  /// are those of snapshot and commit.
  ///
  /// @throws IllegalArgumentException if the level needs times, and the history has none
  public Optional<List<Operation>> order(TransactionHistory history, Limit limit) {
    return judge(history, limit) instanceof Judgement.Allowed allowed
        ? Optional.of(
            allowed.order().operations(each -> history.operation(each, history.steps(each))))
        : Optional.empty();
  }

  private Judgement judge(TransactionHistory history, Limit limit) {
    if (level.needsRealTime() && !history.hasTimes()) {
      throw new IllegalArgumentException(
          "%s needs the calls of transactions, which the history does not contain"
              .formatted(level.word()));
    }
    return new Judge(level, limit).judge(history);
  }
}
