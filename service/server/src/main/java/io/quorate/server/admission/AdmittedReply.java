package io.quorate.server.admission;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.rpc.PartEncoder;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.RequestTimer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes an answer on, counts its bytes for a rate limit, and ends the request's turn.
final class AdmittedReply<A> implements Reply<A> {
  private final Reply<A> reply;
  private final @Nullable RateLimit limit;
  private final RequestWindow.@Nullable Turn turn;

  AdmittedReply(Reply<A> reply, @Nullable RateLimit limit, RequestWindow.@Nullable Turn turn) {
    this.reply = reply;
    this.limit = limit;
    this.turn = turn;
  }

  @Override
  public void answer(A answer) {
    if (limit != null && answer instanceof MessageLite message) {
      limit.countResponse(message.getSerializedSize());
    }
    reply.answer(answer);
    endTurn(true);
  }

  /// The turn ends before the parts are sent, since the client decides how long that takes.
  @Override
  public void answerInParts(LongAnswer answer) {
    reply.answerInParts(limit == null ? answer : new CountedAnswer(answer, limit));
    endTurn(true);
  }

  @Override
  public void fail(Status status) {
    reply.fail(status);
    endTurn(false);
  }

  private void endTurn(boolean hasSucceeded) {
    if (turn != null) {
      turn.end(hasSucceeded);
    }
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

  private record CountedAnswer(LongAnswer answer, RateLimit limit) implements LongAnswer {
    @Override
    public long memory() {
      return answer.memory();
    }

    @Override
    public void next(Consumer<LongAnswer.Part> receiver, Consumer<Status> failed) {
      answer.next(
          part -> {
            limit.countResponse(part.bytes().remaining());
            receiver.accept(part);
          },
          failed);
    }

    @Override
    public void close() {
      answer.close();
    }
  }
}
