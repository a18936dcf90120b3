package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.Checkpoint;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Step;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A call that outlasts its replica, at the client's member. For each [Attachment] it begins an
/// inner call, which is routed like a new one, to this member's replica or to another.
///
/// | the inner call fails because | the call |
/// | --- | --- |
/// | its replica has moved, stopped, stalled or fallen silent | continues |
/// | no replica or no leader responds | continues once it is established. If it is urgent or requires a leader, it gets one more attempt elsewhere |
/// | of anything else, or this member stops | ends |
///
/// Invariant: at most one inner call is open, and only its end leads to the next one.
abstract sealed class LastingCall permits LastingStream, LastingWait {
  private static final Backoff BACKOFF =
      Backoff.exponential(Duration.ofMillis(10), Duration.ofSeconds(1));

  /// For a call that no replica has served yet.
  private static final int FIRST_ATTEMPTS_MAX = 5;

  private final ForwardingParts parts;
  private final DetachedCalls detached;
  private final CallHead head;
  private final List<Step> steps;
  private final AtomicInteger attachments = new AtomicInteger();
  private volatile Checkpoint checkpoint = Checkpoint.INITIAL;

  // Since a replica last served the call. Used by the thread that ends an inner call.
  private Backoff backoff = BACKOFF;
  private int failures;
  private int timeouts;

  LastingCall(ForwardingParts parts, DetachedCalls detached, Call<?, ?> client) {
    this.parts = parts;
    this.detached = detached;
    this.head = client.head();
    this.steps = client.remainingSteps();
  }

  /// Begins the next inner call.
  abstract void attach();

  /// Ends the client's call, while no inner call is open.
  abstract void finish(Status error);

  final void beginInner(Call<?, ?> inner, Bytes position) {
    int number = attachments.incrementAndGet();
    inner.begin(
        steps,
        new Attachment(
            Attachment.Origin.THIS_MEMBER,
            checkpoint,
            position,
            next -> {
              if (number == attachments.get()) { // a stalled handler may report late
                checkpoint = next;
              }
            }));
  }

  /// From the routing on.
  final List<Step> steps() {
    return steps;
  }

  final Checkpoint checkpoint() {
    return checkpoint;
  }

  final boolean isEstablished() {
    return checkpoint.isEstablished();
  }

  /// Continues or ends the call after the failure of an inner call that may be repeated.
  final void detach(Attachment ended, Status error, boolean isUrgent) {
    if (ended.isEstablished()) {
      backoff = BACKOFF;
      failures = 0;
      timeouts = 0;
    }
    failures++;
    timeouts += Errors.isReplicaGone(error) ? 0 : 1;
    if (ended.isResumed() && !ended.isEstablished() && isDropped(error)) {
      finish(Errors.DROPPED);
    } else if (!detached.isStopped() && continuesAfter(ended, error, isUrgent)) {
      Backoff pause = backoff;
      backoff = backoff.doubled();
      detached.add(this, pause);
    } else {
      finish(error);
    }
  }

  private boolean isDropped(Status error) {
    return parts.routes().catalogue().hasDropped(checkpoint.group())
        || Errors.isSame(error, KeyspaceSelector.dropped(head.keyspace(), checkpoint.group()));
  }

  private boolean continuesAfter(Attachment ended, Status error, boolean isUrgent) {
    if (!isEstablished()) {
      return Errors.isReplicaGone(error) && failures < FIRST_ATTEMPTS_MAX;
    }
    if (!parts.canResume().getAsBoolean()) {
      return false;
    }
    if (Errors.isReplicaGone(error)) {
      return true;
    }
    boolean isTransient =
        Errors.isLackOfLeader(error)
            || Errors.isSame(error, Errors.noReplica(head.keyspace()))
            || (Errors.isLackOfRoom(error) && !ended.isEstablished());
    boolean isPatient = !isUrgent && !head.requiresLeader();
    return isTransient && (isPatient || (timeouts == 1 && !staysHere()));
  }

  private boolean staysHere() {
    return parts.routes().isLocal(head.keyspace())
        && !parts.routes().hasFitterReplica(head.keyspace());
  }
}
