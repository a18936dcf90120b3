package io.quorate.verify;

import io.quorate.cli.StatusLine;
import io.quorate.workloads.Clock;
import io.quorate.workloads.Workload;
import java.time.Duration;
import java.util.List;

/// Shows how far a trial has come: several times a second on a terminal, and elsewhere when
/// something new happens.
final class TrialProgress {
  private static final long PAUSE_MILLIS = 200;

  private final StatusLine line;
  private final Clock clock;
  private final Duration duration;
  private final List<Workload> workloads;
  private String shown = "";
  private long shownAt;

  TrialProgress(StatusLine line, Clock clock, Duration duration, List<Workload> workloads) {
    this.line = line;
    this.clock = clock;
    this.duration = duration;
    this.workloads = workloads;
  }

  void say(String what) {
    long now = clock.millis();
    if (what.equals(shown) && (!line.isTerminal() || now - shownAt < PAUSE_MILLIS)) {
      return;
    }
    shown = what;
    shownAt = now;
    line.show(
        "%3d of %d s: %,d answers, %s"
            .formatted(
                now / 1000,
                duration.toSeconds(),
                workloads.stream().mapToLong(Workload::answers).sum(),
                what));
  }
}
