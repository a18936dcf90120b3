package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.TraceEvent;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What an event of a transaction says, without the step of the process that has caused it.
///
/// @param point the step, such as `c1@6`; empty if it belongs to none
record StepText(String point, String text) {
  /// `c1@6 Decide commit` for a message, `@4 forces end` for a process itself.
  private static final Pattern AT_STEP = Pattern.compile("([0-9a-f]*)@(\\d+) (.*)", Pattern.DOTALL);

  static StepText of(TraceEvent event) {
    Matcher matcher = AT_STEP.matcher(event.text());
    if (!matcher.matches()) {
      return new StepText("", event.text());
    }
    String process =
        matcher.group(1).isEmpty() ? new NodeId(event.node()).toString() : matcher.group(1);
    return new StepText(process + "@" + matcher.group(2), matcher.group(3));
  }
}
