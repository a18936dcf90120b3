package io.quorate.protocol.zab;

import java.util.ArrayList;
import java.util.List;

/// The durable state of a process: the result of all its writes.
///
/// @param promised the last epoch that it has promised, *f.p* in the paper
/// @param accepted the last epoch whose leader it has accepted, *f.a*
/// @param history the transactions that it has accepted, in order
public record ZabState(long promised, long accepted, List<Transaction> history) {
  public static final ZabState INITIAL = new ZabState(0, 0, List.of());

  public ZabState {
    history = List.copyOf(history);
  }

  /// The state after this write.
  public ZabState with(ZabWrite write) {
    return switch (write) {
      case ZabWrite.Promised(var epoch) -> new ZabState(epoch, accepted, history);
      case ZabWrite.Accepted(var epoch, var initial) -> new ZabState(promised, epoch, initial);
      case ZabWrite.Appended(var transaction) -> {
        List<Transaction> longer = new ArrayList<>(history);
        longer.add(transaction);
        yield new ZabState(promised, accepted, longer);
      }
    };
  }

  @Override
  public String toString() {
    return "promised %d, accepted %d, history %s".formatted(promised, accepted, history);
  }
}
