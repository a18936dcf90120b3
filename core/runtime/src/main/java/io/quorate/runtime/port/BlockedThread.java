package io.quorate.runtime.port;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/// Finds out when the node's thread does not come back from a run, because a state machine or a
/// callback blocks it. The node is silent then, and cannot say so itself.
///
/// Used by one thread, which is not the node's.
public final class BlockedThread {
  private static final int FRAMES_MAX = 30;

  private final LoopTask task;
  private final Duration timeout;

  /// The run that was reported last.
  private long reported = -1;

  /// @param timeout how long a run may take
  public BlockedThread(LoopTask task, Duration timeout) {
    this.task = task;
    this.timeout = timeout;
  }

  /// Describes the present run if it takes too long, once.
  public Optional<String> report() {
    LoopTask.Run run = task.presentRun();
    if (run == null
        || run.beganAt() == reported
        || task.now() - run.beganAt() < timeout.toNanos()) {
      return Optional.empty();
    }
    reported = run.beganAt();
    String stack =
        Arrays.stream(run.thread().getStackTrace())
            .limit(FRAMES_MAX)
            .map(frame -> "\n    at " + frame)
            .collect(Collectors.joining());
    return Optional.of(
        "this node is unresponsive, because its thread has been busy for %d s. Either a state machine or a callback blocks it, or other processes take all processor time:%s"
            .formatted(Duration.ofNanos(task.now() - run.beganAt()).toSeconds(), stack));
  }
}
