package io.quorate.simulator.commit;

import java.time.Duration;

/// A fault that occurs before a certain step of a process.
public sealed interface CommitFault {
  StepId when();

  /// Its duration; zero if it never ends.
  Duration length();

  /// The process crashes, loses what it has not forced to disk, and restarts later or never.
  record Crash(StepId when, Duration length) implements CommitFault {}

  /// The process crashes and restarts with an empty disk under its old name. This breaks the rules,
  /// because it has forgotten its vote.
  record Wipe(StepId when, Duration length) implements CommitFault {}

  /// The process pauses and continues without noticing it.
  record Pause(StepId when, Duration length) implements CommitFault {}

  /// Messages to and from the process are lost.
  record Cut(StepId when, Duration length) implements CommitFault {}

  /// The message that the process sends in this step is lost.
  record Drop(StepId when) implements CommitFault {
    @Override
    public Duration length() {
      return Duration.ZERO;
    }
  }
}
