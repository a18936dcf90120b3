package io.quorate.simulator.commit;

import io.quorate.protocol.NodeId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A step of a process, such as `c1@5`, the fifth step of process c1. Faults occur before the step.
public record StepId(NodeId process, int step) {
  private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,4})@(\\d{1,6})");

  public StepId {
    if (step < 1) {
      throw new IllegalArgumentException("steps are numbered from 1 on");
    }
  }

  /// Reads what [#toString] returns.
  ///
  /// @throws IllegalArgumentException if it has another form
  public static StepId parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("'" + text + "' is not a process and a step such as c1@5");
    }
    return new StepId(
        new NodeId(Long.parseLong(matcher.group(1), 16)), Integer.parseInt(matcher.group(2)));
  }

  @Override
  public String toString() {
    return process + "@" + step;
  }
}
