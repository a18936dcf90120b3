package io.quorate.runtime.request;

import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;

/// A request to a replica that waits for its outcome.
///
/// @param <T> the result
abstract class PendingRequest<T> implements Request {
  private final int bytes;
  private final RequestQueue.GroupPart ofGroup;
  private long deadline;
  private long epoch;

  PendingRequest(int bytes, RequestQueue.GroupPart ofGroup) {
    this.bytes = bytes;
    this.ofGroup = ofGroup;
  }

  @Override
  public final int bytes() {
    return bytes;
  }

  @Override
  public final RequestQueue.GroupPart ofGroup() {
    return ofGroup;
  }

  @Override
  public final void refuse(Reason reason) {
    end(new Outcome.Refused<>(reason));
  }

  /// Reports the outcome to the client.
  abstract void end(Outcome<T> outcome);

  final void endAt(long newDeadline) {
    deadline = newDeadline;
  }

  final boolean isOverdue(long now) {
    return deadline - now <= 0;
  }

  /// The epoch of the leader that was given this request.
  final long epoch() {
    return epoch;
  }

  final void givenIn(long leadersEpoch) {
    epoch = leadersEpoch;
  }
}
