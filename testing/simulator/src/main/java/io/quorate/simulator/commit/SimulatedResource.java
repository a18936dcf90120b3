package io.quorate.simulator.commit;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.ResourceAnswer;
import io.quorate.protocol.commit.ResourceAnswer.WorkState;
import io.quorate.protocol.commit.ResourceCall;
import java.util.Optional;
import java.util.OptionalLong;

/// A bank account as the resource of a participant. The work is an amount to add.
final class SimulatedResource {
  private final ResourceKind kind;
  private final PlannedVote vote;
  private long balance;

  /// The balance after a commit.
  private OptionalLong prepared = OptionalLong.empty();

  private Optional<CommitOutcome> evidence = Optional.empty();
  private boolean held;
  private int commits;
  private boolean misused;

  SimulatedResource(ResourceKind kind, PlannedVote ballot, long balance) {
    this.kind = kind;
    this.vote = ballot;
    this.balance = balance;
  }

  long balance() {
    return balance;
  }

  /// Whether it has prepared work, which blocks others.
  boolean isLocked() {
    return prepared.isPresent();
  }

  /// Whether it has received a request that is not allowed.
  boolean isMisused() {
    return misused;
  }

  /// Called when the participant's process has crashed.
  void crash() {
    if (kind == ResourceKind.LOG_BASED) {
      prepared = OptionalLong.empty();
    }
  }

  /// Returns the answer; empty if it is lost.
  Optional<ResourceAnswer> call(ResourceCall call) {
    return switch (call) {
      case ResourceCall.Check _ ->
          Optional.of(
              vote == PlannedVote.NO
                  ? new ResourceAnswer.Refused()
                  : new ResourceAnswer.CanPrepare());
      case ResourceCall.Prepare(var work) -> Optional.of(prepare(work));
      case ResourceCall.Commit(var redo) -> commit(redo);
      case ResourceCall.Abort(var undo) -> Optional.of(abort(undo));
      case ResourceCall.Inspect _ -> Optional.of(new ResourceAnswer.Inspected(sight()));
      case ResourceCall.KillSession _ -> {
        held = false;
        yield Optional.empty();
      }
    };
  }

  private ResourceAnswer prepare(Bytes work) {
    if (vote != PlannedVote.YES || kind == ResourceKind.FORBIDS_ABORT) {
      return new ResourceAnswer.Refused();
    }
    long after = balance + Long.parseLong(work.toUtf8());
    prepared = OptionalLong.of(after);
    return kind == ResourceKind.READ_ONLY_LEAK
        ? new ResourceAnswer.ReadOnly()
        : new ResourceAnswer.Prepared(number(balance), number(after));
  }

  private static Bytes number(long value) {
    return Bytes.utf8(Long.toString(value));
  }

  private Optional<ResourceAnswer> commit(Bytes redo) {
    boolean first = commits++ == 0;
    switch (kind) {
      case DEAD_SESSION -> held |= first;
      case BACKEND_KILLED -> {
        if (first) {
          return Optional.of(new ResourceAnswer.Failed("RMERR"));
        }
      }
      case FAILOVER -> prepared = OptionalLong.empty();
      case LOG_BASED -> {
        if (!redo.isEmpty()) {
          prepared = OptionalLong.of(Long.parseLong(redo.toUtf8()));
        }
      }
      case DATABASE, READ_ONLY_LEAK, REPLY_LOST, FORBIDS_ABORT -> {}
    }
    if (held) {
      return Optional.of(new ResourceAnswer.Failed(first ? "RMFAIL" : "NOTA"));
    }
    if (prepared.isEmpty()) {
      return Optional.of(new ResourceAnswer.Failed("NOTA"));
    }
    balance = prepared.getAsLong();
    end(CommitOutcome.COMMITTED);
    return kind == ResourceKind.REPLY_LOST && first
        ? Optional.empty()
        : Optional.of(new ResourceAnswer.Done());
  }

  private ResourceAnswer abort(Bytes undo) {
    misused |= kind == ResourceKind.FORBIDS_ABORT;
    if (kind == ResourceKind.LOG_BASED) {
      if (!undo.isEmpty()) {
        balance = Long.parseLong(undo.toUtf8());
      }
    } else if (prepared.isEmpty() || held) {
      return new ResourceAnswer.Failed("NOTA");
    }
    end(CommitOutcome.ABORTED);
    return new ResourceAnswer.Done();
  }

  private void end(CommitOutcome outcome) {
    prepared = OptionalLong.empty();
    evidence = Optional.of(outcome);
  }

  private WorkState sight() {
    if (prepared.isPresent()) {
      return WorkState.PREPARED;
    }
    return evidence
        .map(
            outcome -> outcome == CommitOutcome.COMMITTED ? WorkState.COMMITTED : WorkState.ABORTED)
        .orElse(WorkState.ABSENT);
  }
}
