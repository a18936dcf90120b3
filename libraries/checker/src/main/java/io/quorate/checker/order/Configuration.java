package io.quorate.checker.order;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One state in which a register may be between two events of its history: the value that it holds,
/// and which of the open operations have taken effect.
///
/// A write is *hidden* if no operation observes the register between it and the next write, or if
/// the register holds the written value already. A hidden write can take effect at any such point,
/// so a configuration does not record it. It records the opposite: the writes that were called
/// after the last such point, and that can take effect only visibly.
///
/// An example, with a register that holds 0 at first:
///
///     client 1 |-- write 1 --|
///     client 2   |------- write 2 -------|
///     client 3                  |-- read -> 1 --|
///
/// | after this event | `value` | `linearized` | `visibleOnly` |
/// | --- | --- | --- | --- |
/// | write 1 is called | 0 | | write 1 |
/// | write 2 is called | 0 | | write 1, write 2 |
/// | write 1 is answered | 1 | | |
/// | the read is called | 1 | read | |
/// | write 2 is answered | 1 | read | |
///
/// When write 1 takes effect, write 2 is open. So write 2 can be hidden immediately before write 1,
/// and the register can still hold 1 when write 2 is answered.
final class Configuration {
  /// The number of the value that the register holds.
  int value;

  /// The slots of open operations that have taken effect, except for hidden writes that are not
  /// answered yet.
  final long[] linearized;

  /// The slots of open writes that cannot be hidden.
  final long[] visibleOnly;

  /// How many pending operations have taken effect.
  PendingCounts pending;

  /// The visible writes that led here, as a linked list with the last one first.
  @Nullable VisibleWrite lastWrite;

  /// The least value that [PathSearch] visits next. 0 outside of that search.
  int nextValue;

  Configuration(int value, int slots, PendingCounts pending) {
    this.value = value;
    this.linearized = new long[Bits.words(slots)];
    this.visibleOnly = new long[linearized.length];
    this.pending = pending;
  }

  /// A write or compare-and-swap that changes the value of the register.
  ///
  /// @param operation its number, or the complement (`~`) of a [RegisterHistory.PendingGroup]
  /// @param moment of the answer before which it takes effect
  record VisibleWrite(@Nullable VisibleWrite before, int operation, int moment) {}

  private Configuration(Configuration other) {
    value = other.value;
    linearized = other.linearized.clone();
    visibleOnly = other.visibleOnly.clone();
    pending = other.pending;
    nextValue = other.nextValue;
    lastWrite = other.lastWrite;
  }

  Configuration copy() {
    return new Configuration(this);
  }

  /// Forgets an operation that was answered, so that another one can have its slot.
  void free(int slot) {
    Bits.clear(linearized, slot);
    Bits.clear(visibleOnly, slot);
  }

  /// Whether one of these configurations dominates this one.
  boolean isDominatedByAny(List<Configuration> others, OpenOperations open) {
    for (Configuration each : others) {
      if (each.nextValue <= nextValue && each.dominates(this, open)) {
        return true;
      }
    }
    return false;
  }

  /// Whether each continuation of the other configuration is one of this configuration, too. That
  /// is so if this one has linearized the same reads or more, and has used the same writes or
  /// fewer.
  boolean dominates(Configuration other, OpenOperations open) {
    if (value != other.value) {
      return false;
    }
    for (int i = 0; i < linearized.length; i++) {
      long different = linearized[i] ^ other.linearized[i];
      boolean lacksSomething =
          (other.linearized[i] & ~linearized[i] & open.reads[i]) != 0
              || (linearized[i] & ~other.linearized[i] & open.blindWrites[i]) != 0
              || (different & ~(open.reads[i] | open.blindWrites[i])) != 0
              || (visibleOnly[i] & ~other.visibleOnly[i]) != 0;
      if (lacksSomething) {
        return false;
      }
    }
    return pending.isAtMost(other.pending);
  }

  @Override
  public boolean equals(@Nullable Object object) {
    return object instanceof Configuration other
        && value == other.value
        && Arrays.equals(linearized, other.linearized)
        && Arrays.equals(visibleOnly, other.visibleOnly)
        && pending.equals(other.pending);
  }

  @Override
  public int hashCode() {
    return ((value * 31 + Arrays.hashCode(linearized)) * 31 + Arrays.hashCode(visibleOnly)) * 31
        + pending.hashCode();
  }
}
