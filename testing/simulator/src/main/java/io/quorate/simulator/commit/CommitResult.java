package io.quorate.simulator.commit;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.Diagram;
import io.quorate.simulator.event.TraceEvent;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/// The result of a simulated transaction.
///
/// @param untilKnown the cost until the caller knew the outcome
/// @param untilEnded the cost until all processes were done
/// @param steps the number of steps of each process
/// @param quiet the time of the last event that was more than a retry, in nanoseconds
/// @param unreached the faults whose step was never reached
public record CommitResult(
    CommitScenario scenario,
    CommitVerdict verdict,
    Cost untilKnown,
    Cost untilEnded,
    SortedMap<NodeId, Integer> steps,
    long quiet,
    List<CommitFault> unreached,
    List<NodeId> lanes,
    List<TraceEvent> trace) {
  /// The cost of a transaction.
  ///
  /// @param messages between processes
  /// @param forcedWrites of all processes
  /// @param entries in the decision log
  /// @param nanos since the caller's request
  public record Cost(long messages, long forcedWrites, long entries, long nanos) {
    static final Cost NONE = new Cost(0, 0, 0, 0);
  }

  /// The time for which events are shown after the last progress.
  private static final Duration ENOUGH = Duration.ofMillis(450);

  /// Whether an event is worth showing. Only retries follow after the others.
  public boolean isShown(TraceEvent event) {
    return event.at() <= quiet + ENOUGH.toNanos();
  }

  /// Draws the trace without trailing retries.
  public String diagram() {
    List<TraceEvent> shown = trace.stream().filter(this::isShown).toList();
    String picture = Diagram.draw(lanes.stream().map(NodeId::value).toList(), shown);
    return shown.size() == trace.size() ? picture : picture + "(and so on)\n";
  }
}
