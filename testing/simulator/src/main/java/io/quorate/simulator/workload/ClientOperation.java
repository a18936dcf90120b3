package io.quorate.simulator.workload;

import io.quorate.checker.CounterExample;
import io.quorate.checker.HistoryRecorder;
import java.util.List;
import java.util.Optional;

/// A request of a client with its times, in nanoseconds since the simulation began.
///
/// @param text the request and its answer
/// @param answeredAt empty if there was no answer
public record ClientOperation(long client, String text, long calledAt, Optional<Long> answeredAt) {
  /// The operations of a counter-example with their times.
  ///
  /// @param places see [Workload#places]
  public static List<ClientOperation> timed(
      HistoryRecorder history, CounterExample example, int places) {
    List<HistoryRecorder.Event> events = history.events();
    return example.operations().stream()
        .map(each ->
            new ClientOperation(
                each.process(),
                each.toString(),
                events.get(each.call() / places).time(),
                each.pending()
                    ? Optional.empty()
                    : Optional.of(events.get(each.answer() / places).time())))
        .toList();
  }
}
