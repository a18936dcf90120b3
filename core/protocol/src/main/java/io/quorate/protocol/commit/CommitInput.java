package io.quorate.protocol.commit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import java.util.List;

/// The inputs of a process.
public sealed interface CommitInput {
  /// Begins the commit of a transaction. For the coordinator that owns it, once.
  record Begin(List<Task> tasks) implements CommitInput {
    public Begin {
      tasks = List.copyOf(tasks);
      if (tasks.isEmpty()) {
        throw new IllegalArgumentException("a transaction needs a participant");
      }
    }

    public List<NodeId> participants() {
      return tasks.stream().map(Task::participant).toList();
    }
  }

  /// Makes this process act as the transaction's coordinator, because a participant has waited for
  /// too long. The previous coordinator may still be running.
  record TakeOver(List<NodeId> participants) implements CommitInput {
    public TakeOver {
      participants = List.copyOf(participants);
    }
  }

  /// The process was created from the records of its log.
  record Restarted() implements CommitInput {}

  /// A message arrived. Messages may be lost, delayed, duplicated and reordered, never altered.
  record Deliver(NodeId from, CommitMessage message) implements CommitInput {}

  /// The resource has answered the last call or an earlier one. It may never answer.
  record ResourceAnswered(ResourceAnswer answer) implements CommitInput {}

  /// The decision log has answered. It may never answer.
  record DecisionLogAnswered(DecisionLogAnswer answer) implements CommitInput {}

  /// The timer has expired. It is disarmed then.
  record Expired() implements CommitInput {}
}
