package io.quorate.server.call.activity;

import io.quorate.server.base.rpc.RequestTimer;
import io.quorate.server.base.rpc.RequestTimer.Stage;
import java.util.LinkedHashMap;
import java.util.Map;

/// Where a request has spent its time, in nanoseconds. A stage that was not measured has 0.
record StageTimes(
    long admission,
    long forwarding,
    long consensus,
    long disk,
    long apply,
    long read,
    long sending) {

  /// Admission is the time before the timer's first stage.
  ///
  /// @param diskNanos the part of [Stage#COMMIT] that this member's log has taken
  static StageTimes of(RequestTimer timer, long durationNanos, long diskNanos) {
    long measured = 0;
    for (Stage stage : Stage.values()) {
      measured += timer.nanosIn(stage);
    }
    return new StageTimes(
        measured == 0 ? 0 : durationNanos - measured,
        timer.nanosIn(Stage.FORWARDING),
        timer.nanosIn(Stage.READ_INDEX) + timer.nanosIn(Stage.COMMIT) - diskNanos,
        diskNanos,
        timer.nanosIn(Stage.APPLY),
        timer.nanosIn(Stage.READ),
        timer.nanosIn(Stage.SENDING));
  }

  /// The measured stages, in their order.
  Map<String, Long> byName() {
    Map<String, Long> stages = new LinkedHashMap<>();
    stages.put("admission", admission);
    stages.put("forwarding", forwarding);
    stages.put("consensus", consensus);
    stages.put("disk", disk);
    stages.put("apply", apply);
    stages.put("read", read);
    stages.put("sending", sending);
    stages.values().removeIf(nanos -> nanos <= 0);
    return stages;
  }
}
