package io.quorate.checker.order;

import static io.quorate.checker.order.Bits.has;
import static io.quorate.checker.order.Bits.set;
import static io.quorate.checker.order.RegisterHistory.NONE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the ways in which an operation can take effect in a [Configuration], now that it is
/// answered.
///
/// A path leads from the value that the register holds to the one that the operation needs or
/// writes. On its way the register visits other values that open operations wait to observe. An
/// example: the register holds 0; `write 1`, `write 2` and `read -> 1` are open, and `write 2` is
/// answered now. These are the ways:
///
/// - 0, 1, 2: `write 1` takes effect, the read, and then `write 2`.
/// - 0, 2: `write 1` and the read take effect later. The search tries this only if a later
///   operation observes 1, too. Otherwise the first way is never worse.
/// - 0: `write 2` is hidden. This is possible only if the register was written after `write 2` was
///   called.
final class PathSearch {
  /// The search along paths keeps this many times the width.
  private static final int WIDTHS = 8;

  private final RegisterHistory history;
  private final OpenOperations open;
  private final Budget budget;
  private final int configurationsMax;
  private final boolean pendingRepeat;

  /// The moment of the answer.
  private int now;

  private boolean droppedForWidth;

  /// An operation that can write a value.
  private sealed interface Writer {
    record Open(int slot) implements Writer {}

    record Pending(int group) implements Writer {}
  }

  PathSearch(
      RegisterHistory history,
      OpenOperations open,
      Budget budget,
      int width,
      boolean pendingRepeat) {
    this.history = history;
    this.open = open;
    this.budget = budget;
    this.configurationsMax = WIDTHS * width;
    this.pendingRepeat = pendingRepeat;
  }

  /// Whether paths were not followed to their ends because there were too many.
  boolean droppedForWidth() {
    return droppedForWidth;
  }

  /// Adds the configurations to which one leads when the operation takes effect in it.
  ///
  /// @param moment of the operation's answer
  void linearize(
      int operation, int moment, Configuration configuration, List<Configuration> results) {
    now = moment;
    int slot = history.slot[operation];
    if (has(configuration.linearized, slot)) {
      results.add(configuration);
      return;
    }
    int written = history.writes[operation];
    boolean isBlindWrite = history.observes[operation] == NONE;
    if (isBlindWrite && !has(configuration.visibleOnly, slot) && configuration.value != written) {
      Configuration hidden = configuration.copy();
      set(hidden.linearized, slot);
      if (!isLost(hidden, written)) {
        results.add(hidden);
      }
      if (!mayBeObserved(configuration, written)) {
        return;
      }
    }
    followPaths(operation, configuration, results);
  }

  // ---- paths

  private void followPaths(int goal, Configuration start, List<Configuration> results) {
    Configuration first = start.copy();
    if (!history.hasCas() && !makeLastVisits(goal, first)) {
      return;
    }
    List<Configuration> found = new ArrayList<>(List.of(first));
    for (int i = 0; i < found.size() && !budget.isExhausted(); i++) {
      Configuration each = found.get(i);
      if (finish(goal, each, results)) {
        continue;
      }
      if (found.size() > configurationsMax) {
        droppedForWidth = true;
        continue;
      }
      for (Configuration next : steps(goal, each)) {
        if (!next.isDominatedByAny(found, open)) {
          found.add(next);
        }
      }
    }
  }

  /// Lets the operation itself take effect, if the register holds what it needs.
  ///
  /// @return whether longer paths are not worth a try
  private boolean finish(int goal, Configuration configuration, List<Configuration> results) {
    int slot = history.slot[goal];
    int observed = history.observes[goal];
    if (history.writes[goal] == NONE) {
      if (has(configuration.linearized, slot)) {
        addResult(configuration, results);
        return true;
      }
      return false;
    }
    if (observed == NONE || configuration.value == observed) {
      Configuration finished = configuration.copy();
      set(finished.linearized, slot);
      if (setValue(finished, history.writes[goal], goal, observed == NONE)) {
        addResult(finished, results);
      }
    }
    return false;
  }

  private static void addResult(Configuration configuration, List<Configuration> results) {
    configuration.nextValue = 0;
    results.add(configuration);
  }

  /// Visits each value that open operations observe and that no later operation observes. This is
  /// never worse, since at least one write follows anyway. With compare-and-swap it could be.
  ///
  /// @return false if that leaves a value that is still needed
  private boolean makeLastVisits(int goal, Configuration configuration) {
    for (int value : awaitedValues(configuration)) {
      if (value == history.observes[goal]
          || value == history.writes[goal]
          || history.lastObserverCall[value] > now) {
        continue;
      }
      Writer writer = writer(configuration, value);
      if (writer != null && !visit(configuration, value, writer)) {
        return false;
      }
    }
    return true;
  }

  /// The configurations after one more write or compare-and-swap.
  private List<Configuration> steps(int goal, Configuration configuration) {
    List<Configuration> steps = new ArrayList<>();
    for (int value : awaitedValues(configuration)) {
      boolean isInTurn = value >= configuration.nextValue || value == history.observes[goal];
      Writer writer = isInTurn && !writesBlindly(goal, value) ? writer(configuration, value) : null;
      if (writer != null) {
        Configuration visited = configuration.copy();
        if (visit(visited, value, writer)) {
          // Without compare-and-swap the order of visits does not matter: only the ascending one is
          // tried.
          visited.nextValue = history.hasCas() ? 0 : value + 1;
          steps.add(visited);
        }
      }
    }
    if (history.hasCas()) {
      addSwaps(goal, configuration, steps);
    }
    return steps;
  }

  /// Another write of the same value is answered later, so the goal can take its place.
  private boolean writesBlindly(int goal, int value) {
    return history.observes[goal] == NONE && history.writes[goal] == value;
  }

  private void addSwaps(int goal, Configuration configuration, List<Configuration> steps) {
    Set<Integer> targets = new HashSet<>();
    if (history.observes[goal] == configuration.value && history.writes[goal] != NONE) {
      targets.add(history.writes[goal]);
    }
    for (int operation : open.byAnswer()) {
      if (history.observes[operation] == configuration.value
          && history.writes[operation] != NONE
          && !has(configuration.linearized, history.slot[operation])
          && targets.add(history.writes[operation])) {
        Configuration swapped = configuration.copy();
        set(swapped.linearized, history.slot[operation]);
        if (setValue(swapped, history.writes[operation], operation, false)) {
          steps.add(swapped);
        }
      }
    }
    for (int group : history.pendingObserversOf[configuration.value]) {
      int written = history.pendingGroups.get(group).writes;
      if (isAvailable(configuration, group) && targets.add(written)) {
        Configuration swapped = configuration.copy();
        use(swapped, group);
        if (setValue(swapped, written, ~group, false)) {
          steps.add(swapped);
        }
      }
    }
  }

  /// The values that open operations wait to observe. With compare-and-swap the present value can
  /// be one of them: another write of it may hide writes that were visible only.
  private int[] awaitedValues(Configuration configuration) {
    int[] values = open.observedValues(configuration.linearized);
    if (!history.hasCas()) {
      return values;
    }
    int excluded = Bits.isEmpty(configuration.visibleOnly) ? configuration.value : NONE;
    return IntStream.concat(Arrays.stream(values), observedByPending(configuration))
        .filter(each -> each != excluded)
        .distinct()
        .sorted()
        .toArray();
  }

  private IntStream observedByPending(Configuration configuration) {
    return IntStream.range(0, history.pendingGroups.size())
        .filter(group -> isAvailable(configuration, group))
        .map(group -> history.pendingGroups.get(group).observes)
        .filter(observed -> observed != NONE);
  }

  /// The blind write of a value that is used first: the open one that is answered first, otherwise
  /// a pending one.
  private @Nullable Writer writer(Configuration configuration, int value) {
    int slot = open.blindWriter(value, configuration.linearized);
    if (slot != NONE) {
      return new Writer.Open(slot);
    }
    for (int group : history.pendingWritersOf[value]) {
      if (history.pendingGroups.get(group).observes == NONE && isAvailable(configuration, group)) {
        return new Writer.Pending(group);
      }
    }
    return null;
  }

  /// As [#setValue], by a blind write.
  private boolean visit(Configuration configuration, int value, Writer writer) {
    int operation = NONE;
    if (writer instanceof Writer.Open write) {
      set(configuration.linearized, write.slot());
      operation = open.operation(write.slot());
    } else if (writer instanceof Writer.Pending pending) {
      use(configuration, pending.group());
      operation = ~pending.group();
    }
    return setValue(configuration, value, operation, true);
  }

  /// Lets the register hold a value. All open reads of the value take effect, and open writes
  /// become hideable if they can take effect at this point without being observed.
  ///
  /// @param operation as in [Configuration.VisibleWrite]
  /// @param blindly by a write. Immediately before it all other open writes can be hidden
  /// @return false if the former value is still needed and cannot be written again
  private boolean setValue(Configuration configuration, int value, int operation, boolean blindly) {
    int former = configuration.value;
    configuration.lastWrite =
        new Configuration.VisibleWrite(configuration.lastWrite, operation, now);
    configuration.value = value;
    if (blindly) {
      Bits.clearAll(configuration.visibleOnly);
    } else {
      open.removeWriters(value, configuration.visibleOnly);
    }
    open.addReaders(value, configuration.linearized);
    return former == value || !isLost(configuration, former);
  }

  // ---- operations to come

  private boolean isAvailable(Configuration configuration, int group) {
    int[] calls = history.pendingGroups.get(group).calls;
    int used = configuration.pending.count(group);
    return used < calls.length && calls[used] <= now;
  }

  private void use(Configuration configuration, int group) {
    if (!pendingRepeat) {
      configuration.pending = configuration.pending.withOneMore(group);
    }
  }

  /// Whether a value that the register does not hold must be observed and cannot be written.
  private boolean isLost(Configuration configuration, int value) {
    return mustBeObserved(configuration, value) && !canBeWritten(configuration, value);
  }

  private boolean mustBeObserved(Configuration configuration, int value) {
    return history.lastObserverCall[value] > now
        || open.isObserved(value, configuration.linearized);
  }

  private boolean mayBeObserved(Configuration configuration, int value) {
    return mustBeObserved(configuration, value) || history.pendingObserversOf[value].length > 0;
  }

  private boolean canBeWritten(Configuration configuration, int value) {
    if (history.lastWriterCall[value] >= now || open.isWritten(value, configuration.linearized)) {
      return true;
    }
    for (int group : history.pendingWritersOf[value]) {
      if (isAvailable(configuration, group)) {
        return true;
      }
    }
    return false;
  }
}
