package io.quorate.protocol.scenario;

import io.quorate.protocol.Timer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The state of a server after a step, for display.
///
/// @param up whether the server runs; if not, only its log is known, as far as it is on the disk
/// @param values names with values, in the order to show
/// @param timers that are running
public record NodeState(
    boolean up, Map<String, String> values, List<LogEntry> log, List<Timer> timers) {
  public NodeState {
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    log = List.copyOf(log);
    timers = List.copyOf(timers);
  }
}
