package io.quorate.grpc;

import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends a [LongAnswer], one part at a time. A part keeps its reservation until it is sent, so that
/// concurrent answers wait for their turn instead of filling the memory of their connections.
///
/// A slow client must not keep the others waiting. So a part is charged to its connection instead
/// if nothing of it was sent between two checks, or if it is not sent after [#CHECKS_MAX] checks.
///
/// Used only by the connection's event loop.
public final class LongAnswerSender {
  static final long CHECK_MILLIS = 500;
  static final int CHECKS_MAX = 10;

  /// Where the parts go.
  public interface Transport {
    /// Sends a part, and reports the progress to [#sent].
    void write(ByteBuffer part);

    /// Adds to the memory of the connection's unsent answers; negative to release it.
    void charge(long bytes);

    /// All parts were written.
    void end();

    /// The answer cannot be completed.
    void fail(Status status);
  }

  private final LongAnswer answer;
  private final Transport transport;
  private final ScheduledExecutorService loop;

  /// The part that is being sent.
  private LongAnswer.@Nullable Part part;

  private int unsent;

  /// What the connection was charged for the part.
  private long charged;

  private @Nullable ScheduledFuture<?> nextCheck;
  private boolean isClosed;

  public LongAnswerSender(LongAnswer answer, Transport transport, ScheduledExecutorService loop) {
    this.answer = answer;
    this.transport = transport;
    this.loop = loop;
  }

  /// Asks for the first part.
  public void start() {
    askForPart();
  }

  private void askForPart() {
    answer.next(
        next -> onLoop(() -> receive(next), next.reservation()::close),
        failure -> onLoop(() -> fail(failure), answer::close));
  }

  private void onLoop(Runnable task, Runnable ifStopped) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException _) {
      ifStopped.run();
    }
  }

  private void receive(LongAnswer.Part next) {
    if (isClosed) {
      next.reservation().close();
      return;
    }
    part = next;
    unsent = next.bytes().remaining();
    if (answer.takesTurns()) {
      checkLater(1);
    } else {
      chargeConnection(next);
    }
    transport.write(next.bytes());
    if (next.isLast()) {
      answer.close();
      transport.end();
    }
  }

  private void fail(Status failure) {
    if (!isClosed) {
      close();
      transport.fail(failure);
    }
  }

  private void checkLater(int number) {
    int before = unsent;
    nextCheck = loop.schedule(() -> check(number, before), CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void check(int number, int unsentBefore) {
    LongAnswer.Part slow = part;
    if (slow == null) {
      return;
    }
    if (unsent < unsentBefore && number < CHECKS_MAX) {
      checkLater(number + 1);
    } else {
      chargeConnection(slow);
    }
  }

  private void chargeConnection(LongAnswer.Part unsentPart) {
    charged = unsentPart.reservation().bytes();
    unsentPart.reservation().close();
    transport.charge(charged);
  }

  /// So many more bytes of the part were sent.
  public void sent(int bytes) {
    unsent -= bytes;
    if (part != null && unsent <= 0) {
      boolean isLast = part.isLast();
      releasePart();
      if (!isLast) {
        askForPart();
      }
    }
  }

  private void releasePart() {
    if (nextCheck != null) {
      nextCheck.cancel(false);
      nextCheck = null;
    }
    if (part != null) {
      part.reservation().close();
      part = null;
    }
    if (charged > 0) {
      transport.charge(-charged);
      charged = 0;
    }
  }

  /// Nothing more will be sent.
  public void close() {
    isClosed = true;
    releasePart();
    answer.close();
  }
}
