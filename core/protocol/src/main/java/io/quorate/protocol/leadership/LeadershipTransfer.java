package io.quorate.protocol.leadership;

import io.quorate.protocol.Event;
import io.quorate.protocol.Event.TransferRefused;
import io.quorate.protocol.Input.TransferLeadership;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Transfers the leadership to another voter (Raft thesis §3.10). The leader accepts no more
/// proposals, waits until the target holds the whole log, and asks it to take over. The request may
/// be lost, or the target may fail: after an election timeout the leader goes on.
final class LeadershipTransfer {
  private final NodeId self;
  private final long electionTimeoutNanos;
  private final Consumer<Event> events;
  private Optional<TransferLeadership> request = Optional.empty();
  private long startedAt;

  /// The target was asked to take over since the last heartbeat.
  private boolean targetAsked;

  /// @param events receives refusals
  LeadershipTransfer(NodeId self, Duration electionTimeout, Consumer<Event> events) {
    this.self = self;
    this.electionTimeoutNanos = electionTimeout.toNanos();
    this.events = events;
  }

  boolean isUnderWay() {
    return request.isPresent();
  }

  /// @param isVoter whether the target has a vote
  void begin(TransferLeadership wanted, boolean isVoter, long now) {
    if (isUnderWay()) {
      refuse(wanted, TransferRefused.Reason.TRANSFER_UNDER_WAY);
    } else if (!isVoter || wanted.target().equals(self)) {
      refuse(wanted, TransferRefused.Reason.NO_OTHER_VOTER);
    } else {
      request = Optional.of(wanted);
      startedAt = now;
      targetAsked = false;
    }
  }

  /// The node to ask as soon as it holds the whole log. Empty if it was asked since the last
  /// heartbeat.
  Optional<NodeId> pendingTarget() {
    return targetAsked ? Optional.empty() : request.map(TransferLeadership::target);
  }

  void targetAsked() {
    targetAsked = true;
  }

  /// Called with each heartbeat: the target may be asked again, or has had enough time.
  void heartbeatDue(long now) {
    targetAsked = false;
    request
        .filter(_ -> now - startedAt >= electionTimeoutNanos)
        .ifPresent(late -> {
          request = Optional.empty();
          refuse(late, TransferRefused.Reason.TIMED_OUT);
        });
  }

  private void refuse(TransferLeadership refused, TransferRefused.Reason reason) {
    events.accept(new TransferRefused(refused.number(), reason));
  }
}
