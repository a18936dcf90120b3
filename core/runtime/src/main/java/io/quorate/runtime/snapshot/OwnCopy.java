package io.quorate.runtime.snapshot;

import io.quorate.protocol.Engine;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.PeerMessage.CopyCheckRequest;
import io.quorate.runtime.codec.PeerMessage.CopyCheckRequest.Depth;
import io.quorate.runtime.codec.PeerMessage.CopyCheckResponse;
import io.quorate.runtime.group.ApplyQueue;
import io.quorate.runtime.group.GroupState;
import io.quorate.runtime.port.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tells the leader whether this replica's copy of the state is intact, before another member
/// leaves.
///
/// Known damage is reported at once. Otherwise the answer waits until the replica has the log that
/// the leader had committed: one that lags may still need the state of the leaving member. If the
/// leader asks for it, the replica also reads all its files, and takes a snapshot, because a
/// restart needs the files of the newest one.
///
/// Owned by the node's thread.
public final class OwnCopy {
  /// Reading the files may take longer than a request lasts. So the result counts for a multiple of
  /// the time that it has taken: until an operator has repeated a refused command, and until a
  /// driver has repeated the change itself.
  private static final int LATELY_FACTOR = 30;

  private static final int NOW_FACTOR = 2;

  private record Question(
      CopyCheckRequest request, long until, Consumer<CopyCheckResponse> reply) {}

  private sealed interface Stage {}

  private record Unread() implements Stage {}

  private record Reading(long since) implements Stage {}

  /// The files are read, and the snapshot is not durable yet.
  private record Saving(long since) implements Stage {}

  private record Verified(long until) implements Stage {}

  private final NodeContext context;
  private final Engine engine;
  private final ApplyQueue applyQueue;
  private final StateMachine<?> stateMachine;
  private final Snapshots snapshots;
  private List<Question> waiting = new ArrayList<>();
  private Stage stage = new Unread();

  /// Until then the files count as [read lately][Depth#READ_LATELY], also during the next read.
  private long readLatelyUntil = Long.MIN_VALUE;

  /// See [Snapshots#loadedStates]. Another state has other files.
  private long readState;

  public OwnCopy(
      NodeContext context, GroupState state, StateMachine<?> stateMachine, Snapshots snapshots) {
    this.context = context;
    this.engine = state.engine();
    this.applyQueue = state.applyQueue();
    this.stateMachine = stateMachine;
    this.snapshots = snapshots;
  }

  /// There is no reply if the answer is not known within an election timeout.
  public void check(CopyCheckRequest request, Consumer<CopyCheckResponse> reply) {
    waiting.add(new Question(request, context.now() + context.electionTimeoutNanos(), reply));
    boolean isRead = stage instanceof Saving || stage instanceof Verified;
    if (request.depth() != Depth.KNOWN
        && isRead
        && !snapshots.meetsStateMachine()
        && !snapshots.isTaking()) {
      snapshots.request(); // another member's snapshot may have arrived after the requested one
    }
    proceed();
  }

  /// Whether the files are being read for a change of the members, or have just been.
  public boolean isVerifying() {
    return stage instanceof Verified(var until)
        ? until - context.now() >= 0
        : !(stage instanceof Unread);
  }

  /// To be called after each step of the replica.
  public void proceed() {
    if (stage instanceof Saving(var since) && snapshots.meetsStateMachine()) {
      long now = context.now();
      stage = new Verified(now + NOW_FACTOR * (now - since));
      readLatelyUntil = now + LATELY_FACTOR * (now - since);
    }
    if (!waiting.isEmpty()) {
      List<Question> questions = waiting;
      waiting = new ArrayList<>();
      questions.stream().filter(each -> each.until - context.now() > 0).forEach(this::answer);
    }
  }

  private void answer(Question question) {
    CopyCheckRequest request = question.request;
    boolean isDamaged = stateMachine.awaitsRepair();
    if (isDamaged || isIntact(request)) {
      question.reply.accept(new CopyCheckResponse(request.group(), request.number(), !isDamaged));
    } else {
      waiting.add(question);
    }
  }

  private boolean isIntact(CopyCheckRequest request) {
    if (engine.status().commitIndex() < request.commitIndex()) {
      return false;
    }
    if (request.depth() == Depth.KNOWN
        || (request.depth() == Depth.READ_LATELY && context.now() <= readLatelyUntil)
        || !snapshots.hasStateFiles()) {
      return true;
    }
    boolean isOtherState = readState != snapshots.loadedStates();
    if (!isVerifying() || (isOtherState && !(stage instanceof Reading))) {
      read();
    }
    // A repair since the files were read has requested another snapshot.
    return stage instanceof Verified && snapshots.meetsStateMachine();
  }

  private void read() {
    long since = context.now();
    stage = new Reading(since);
    applyQueue.betweenCommands(() -> {
      readState = snapshots.loadedStates();
      snapshots.request();
      stateMachine.readAllFiles(() -> {
        stage = new Saving(since);
        proceed();
      });
    });
  }
}
