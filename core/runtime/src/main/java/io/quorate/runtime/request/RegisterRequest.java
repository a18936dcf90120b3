package io.quorate.runtime.request;

import io.quorate.runtime.Outcome;
import io.quorate.runtime.register.RegisterOutcome;
import java.time.Duration;
import java.util.function.Consumer;

/// A client's request to a register.
public record RegisterRequest(
    RequestQueue requests,
    RequestQueue.GroupPart ofGroup,
    Duration timeout,
    int bytes,
    Entrance entrance,
    Consumer<RegisterOutcome> reply)
    implements Request {
  /// The way into the replica.
  public interface Entrance {
    void enter(long now, long deadline, Consumer<RegisterOutcome> reply);
  }

  @Override
  public void enter(long now) {
    entrance.enter(
        now,
        now + timeout.toNanos(),
        outcome -> {
          requests.left(this);
          reply.accept(outcome);
        });
  }

  @Override
  public void refuse(Outcome.Reason reason) {
    reply.accept(
        new RegisterOutcome.Refused(
            reason == Outcome.Reason.STOPPED
                ? RegisterOutcome.Reason.STOPPED
                : RegisterOutcome.Reason.OVERLOADED));
  }
}
