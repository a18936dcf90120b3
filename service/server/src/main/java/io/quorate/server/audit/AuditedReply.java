package io.quorate.server.audit;

import io.grpc.Status;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.rpc.PartEncoder;
import io.quorate.server.rpc.Reply;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Reports the end of a call once, before its client learns of it.
///
/// A handler that finds its call cancelled may never answer, although it has executed the request.
/// So that counts as the end, too, and a client cannot hide a change by cancelling it.
final class AuditedReply<A> implements Reply<A> {
  private static final Status CANCELLED =
      Status.CANCELLED.withDescription("the client has cancelled the call");

  interface Listener {
    /// @param response null after an error, or if the response is sent in parts
    /// @param respond must be run, on any thread
    void onEnd(Status status, @Nullable Object response, Runnable respond);
  }

  private final Reply<A> reply;
  private final Listener listener;
  private final AtomicBoolean hasEnded = new AtomicBoolean();

  AuditedReply(Reply<A> reply, Listener listener) {
    this.reply = reply;
    this.listener = listener;
  }

  private void end(Status status, @Nullable Object response, Runnable respond) {
    if (hasEnded.getAndSet(true)) {
      respond.run();
    } else {
      listener.onEnd(status, response, respond);
    }
  }

  @Override
  public void answer(A answer) {
    end(Status.OK, answer, () -> reply.answer(answer));
  }

  @Override
  public void answerInParts(LongAnswer answer) {
    end(Status.OK, null, () -> reply.answerInParts(answer));
  }

  @Override
  public void fail(Status status) {
    end(status, null, () -> reply.fail(status));
  }

  @Override
  public void drop() {
    reply.drop();
  }

  @Override
  public boolean isAbandoned() {
    boolean isAbandoned = reply.isAbandoned();
    if (isAbandoned) {
      end(CANCELLED, null, () -> {});
    }
    return isAbandoned;
  }

  @Override
  public void onAbandon(Runnable action) {
    reply.onAbandon(() -> {
      end(CANCELLED, null, () -> {});
      action.run();
    });
  }

  @Override
  public int shortBytesMax() {
    return reply.shortBytesMax();
  }

  @Override
  public @Nullable PartEncoder newPartEncoder() {
    return reply.newPartEncoder();
  }

  @Override
  public Object client() {
    return reply.client();
  }
}
