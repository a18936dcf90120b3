package io.quorate.server.forward;

import io.grpc.Status;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.PartEncoder;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.RequestTimer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The reply to a call that this member tries itself, although it may have no replica, or lose it
/// meanwhile.
///
/// @param forward continues the call at another replica, after this error
record LocalAttempt<A>(Object request, Reply<A> reply, Consumer<Status> forward)
    implements Reply<A> {
  @Override
  public void fail(Status status) {
    if (Errors.isReplicaGone(status)
        && (Errors.isWithoutEffect(status) || UnaryRelay.isIdempotent(request))) {
      forward.accept(status);
    } else {
      reply.fail(status);
    }
  }

  @Override
  public void answer(A answer) {
    reply.answer(answer);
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
  public void answerInParts(LongAnswer answer) {
    reply.answerInParts(answer);
  }

  @Override
  public @Nullable RequestTimer timer() {
    return reply.timer();
  }

  @Override
  public Object client() {
    return reply.client();
  }

  @Override
  public void drop() {
    reply.drop();
  }

  @Override
  public boolean isAbandoned() {
    return reply.isAbandoned();
  }

  @Override
  public void onAbandon(Runnable action) {
    reply.onAbandon(action);
  }
}
