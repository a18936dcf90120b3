package io.quorate.protocol.commit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import java.time.Duration;

/// The effects of a step. See [CommitProcess#step] for their order.
public sealed interface CommitEffect {
  /// Sends a message, at most once; it may get lost.
  record Send(NodeId to, CommitMessage message) implements CommitEffect {}

  /// A forced write: it is complete when the record and all records before it are on the disk.
  record Force(LogRecord record) implements CommitEffect {}

  /// A write that is not forced. A crash may lose the record, which costs only work.
  record Write(LogRecord record) implements CommitEffect {}

  /// A request to the resource. The answer is [CommitInput.ResourceAnswered].
  record Call(ResourceCall call) implements CommitEffect {}

  /// Submits a command to the [io.quorate.protocol.commit.decisionlog.DecisionLog], which answers
  /// with [CommitInput.DecisionLogAnswered] once the command is in its log for good.
  record Submit(DecisionLogCommand command) implements CommitEffect {}

  record Emit(CommitEvent event) implements CommitEffect {}

  /// Starts the process's timer again. The host draws the delay from this range, both ends
  /// included.
  record Arm(Duration atLeast, Duration atMost) implements CommitEffect {}

  record Disarm() implements CommitEffect {}
}
