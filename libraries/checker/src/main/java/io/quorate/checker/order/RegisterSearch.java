package io.quorate.checker.order;

import io.quorate.checker.Operation;
import io.quorate.checker.specification.Registers;
import java.util.List;
import java.util.Optional;

/// Decides whether the operations on one register are linearizable.
///
/// [JustInTimeSearch] goes through the history and keeps the set of configurations in which the
/// register may be. Without further rules their number is exponential in the number of clients.
/// These rules avoid most of them:
///
/// - An operation takes effect as late as possible: when it is answered, or when another operation
///   needs it. Each linearization can be changed into one of this form.
/// - A read takes effect as soon as the register holds its value, since it changes nothing.
/// - A write can be hidden: it takes effect immediately before another write, and no operation
///   observes its value ([Configuration]).
/// - On the way to a value, the register visits another value only if an open operation waits to
///   observe it ([PathSearch]). Of several writes of a value, the one that is answered first is
///   used first, and pending ones last.
/// - The register does not leave a value that an operation must observe and no write can restore.
/// - A configuration is dropped if another one has the same continuations or more.
///
/// If each value is written once, few configurations remain at any moment, and the time is linear
/// in the length of the history. Gibbons and Korach ("Testing shared memories") show that this case
/// can be decided fast.
///
/// Pending writes are different: each has taken effect or not, so the configurations multiply over
/// a long history. An example, in which 0 is written again:
///
///     client 1 |-- write 1 -> ? ...
///     client 2        |-- read -> 1 --| |-- write 0 --| |-- read -> 1 --|
///
/// The pending write explains one of the two reads, but not both. The search takes three steps:
///
/// 1. It keeps a small number of configurations, those that use the fewest pending writes. An order
///    that it finds is a proof, and so is the result that there is none, if it has dropped nothing.
/// 2. It assumes that each pending operation may take effect any number of times. That allows more
///    histories, such as the example. If there is no order even so, that is a proof, too.
/// 3. It starts again with more configurations.
final class RegisterSearch {
  private static final int FIRST_WIDTH = 4;
  private static final int WIDTH_FACTOR = 16;
  private static final int CONFIGURATION_BYTES = 1024;

  private final RegisterHistory history;
  private final Budget budget;
  private final int firstWidth;

  RegisterSearch(Registers<?> registers, List<Operation> operations, Budget budget) {
    this(registers, operations, budget, FIRST_WIDTH);
  }

  /// @param firstWidth the number of configurations that the first step keeps
  RegisterSearch(
      Registers<?> registers, List<Operation> operations, Budget budget, int firstWidth) {
    this.history = new RegisterHistory(registers, operations);
    this.budget = budget;
    this.firstWidth = firstWidth;
  }

  SearchResult run() {
    int answersPassed = 0;
    for (int width = firstWidth; ; width *= WIDTH_FACTOR) {
      JustInTimeSearch search = new JustInTimeSearch(history, budget, width, false);
      Optional<SearchResult> proof = search.run();
      if (proof.isEmpty() && width == firstWidth && !history.pendingGroups.isEmpty()) {
        proof =
            new JustInTimeSearch(history, budget, width, true)
                .run()
                .filter(SearchResult.NoOrder.class::isInstance);
      }
      if (proof.isPresent()) {
        return proof.get();
      }
      answersPassed = Math.max(answersPassed, search.answersPassed());
      if (budget.isExhausted()
          || !budget.allows((long) width * WIDTH_FACTOR * CONFIGURATION_BYTES)) {
        return new SearchResult.LimitReached(budget.reason(), answersPassed);
      }
    }
  }
}
