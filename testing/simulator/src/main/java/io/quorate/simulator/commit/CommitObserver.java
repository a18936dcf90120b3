package io.quorate.simulator.commit;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.TraceEvent;
import java.util.function.Function;

/// Receives what happens in a simulated transaction. The first event is the request of the caller.
@FunctionalInterface
public interface CommitObserver {
  /// @param states tells the state of a process before the event has any effect
  void onEvent(TraceEvent event, Function<NodeId, ProcessState> states);
}
