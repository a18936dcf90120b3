package io.quorate.checker.order;

import static io.quorate.checker.order.Bits.has;
import static io.quorate.checker.order.Bits.set;
import static io.quorate.checker.order.RegisterHistory.NONE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Goes through the history of one register and looks for a linearization, as Lowe's just-in-time
/// algorithm does ("Testing for linearizability").
///
/// The search keeps all [Configuration]s in which the register may be. A call adds an open
/// operation. An answer keeps the configurations in which the operation has taken effect, or in
/// which it can take effect now. If none is left, the history is not linearizable. Example, with a
/// register that holds 0 at first:
///
///     client 1 |-- write 1 --|
///     client 2   |------- write 2 -------|
///     client 3                  |-- read -> 1 --|  |-- read -> 2 --|
///
/// | event | the register holds | because |
/// | --- | --- | --- |
/// | write 1 and write 2 are called | 0 | nothing takes effect before an answer needs it |
/// | write 1 is answered | 1 | it has taken effect |
/// | the first read is called | 1 | the read takes effect at once: its value is there |
/// | write 2 is answered | 2 | 2 will be read, and no other write of 2 is left |
/// | the other events | 2 | |
///
/// So an order is: write 1, read, write 2, read. Without the second read, write 2 would be hidden
/// before write 1, and the register would hold 1 to the end.
///
/// The number of configurations is limited by the width. When there are more, the search drops
/// those that use most pending operations. [RegisterSearch] chooses the width.
final class JustInTimeSearch {
  /// Up to this number, each configuration is compared with each other one. Beyond it, only equal
  /// ones are dropped.
  private static final int COMPARED_MAX = 128;

  private final RegisterHistory history;
  private final Budget budget;
  private final int width;
  private final OpenOperations open;
  private final PathSearch paths;
  private int answersPassed;

  /// Whether configurations were dropped that may have led to a linearization.
  private boolean droppedForWidth;

  /// @param width the number of configurations that are kept at most
  /// @param pendingRepeat whether each pending operation may take effect any number of times
  JustInTimeSearch(RegisterHistory history, Budget budget, int width, boolean pendingRepeat) {
    this.history = history;
    this.budget = budget;
    this.width = width;
    this.open = new OpenOperations(history);
    this.paths = new PathSearch(history, open, budget, width, pendingRepeat);
  }

  /// Empty if the budget is exhausted, or if no configuration is left after some were dropped for
  /// the width.
  Optional<SearchResult> run() {
    List<Configuration> configurations = new ArrayList<>();
    configurations.add(new Configuration(0, history.slots(), PendingCounts.NONE));
    for (int moment = 0; moment < history.events.length; moment++) {
      int operation = history.events[moment];
      if (operation >= 0) {
        call(operation, configurations);
        continue;
      }
      configurations = answer(~operation, moment, configurations);
      boolean isIncomplete = droppedForWidth || paths.droppedForWidth();
      if (budget.isExhausted() || (configurations.isEmpty() && isIncomplete)) {
        return Optional.empty();
      }
      if (configurations.isEmpty()) {
        return Optional.of(new SearchResult.NoOrder(history.places[moment]));
      }
      answersPassed++;
    }
    Configuration last = configurations.get(0);
    return Optional.of(
        new SearchResult.OrderFound(() -> new RegisterOrder(history, last.lastWrite).operations()));
  }

  /// The number of answers that a linearization up to there explains.
  int answersPassed() {
    return answersPassed;
  }

  private void call(int operation, List<Configuration> configurations) {
    int slot = history.slot[operation];
    int observed = history.observes[operation];
    int written = history.writes[operation];
    open.call(operation);
    for (Configuration each : configurations) {
      if (written == NONE && each.value == observed) {
        set(each.linearized, slot);
      } else if (observed == NONE && each.value != written) {
        set(each.visibleOnly, slot);
      }
    }
  }

  private List<Configuration> answer(
      int operation, int moment, List<Configuration> configurations) {
    int slot = history.slot[operation];
    boolean isLinearizedInAll = true;
    for (Configuration each : configurations) {
      isLinearizedInAll &= has(each.linearized, slot);
    }
    List<Configuration> next = configurations;
    if (!isLinearizedInAll) {
      next = new ArrayList<>();
      for (Configuration each : configurations) {
        paths.linearize(operation, moment, each, next);
        if (next.size() > 2 * width) {
          next = prune(next);
        }
      }
    }
    open.answer(operation);
    for (Configuration each : next) {
      each.free(slot);
    }
    boolean haveChanged = forgetPendingWrites(history.observes[operation], moment, next);
    return next.size() == 1 || (isLinearizedInAll && !haveChanged) ? next : prune(next);
  }

  /// If no later operation observes a value, it does not matter any more which of its pending
  /// writes took effect. Configurations that differed only in that become equal.
  private boolean forgetPendingWrites(int value, int moment, List<Configuration> configurations) {
    if (value == NONE
        || history.lastObserverAnswer[value] > moment
        || history.pendingObserversOf[value].length > 0) {
      return false;
    }
    for (int group : history.pendingWritersOf[value]) {
      for (Configuration each : configurations) {
        each.pending = each.pending.without(group);
      }
    }
    return history.pendingWritersOf[value].length > 0;
  }

  private List<Configuration> prune(List<Configuration> configurations) {
    List<Configuration> kept = withoutDominated(configurations);
    if (kept.size() <= width) {
      return kept;
    }
    droppedForWidth = true;
    kept.sort(Comparator.comparingInt(each -> each.pending.total));
    return new ArrayList<>(kept.subList(0, width));
  }

  private List<Configuration> withoutDominated(List<Configuration> configurations) {
    if (configurations.size() > COMPARED_MAX) {
      return new ArrayList<>(new LinkedHashSet<>(configurations));
    }
    List<Configuration> kept = new ArrayList<>();
    for (Configuration each : configurations) {
      if (!each.isDominatedByAny(kept, open)) {
        kept.removeIf(other -> each.dominates(other, open));
        kept.add(each);
      }
    }
    return kept;
  }
}
