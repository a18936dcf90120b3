package io.quorate.server.activity;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.grpc.LongAnswer;
import io.quorate.server.rpc.PartEncoder;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.RequestTimer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the response of a unary call on, and records the call once when it ends. A cancelled call
/// may get no response, so it ends when the server notices the cancellation.
final class RecordedCall<A> implements Reply<A>, FinishedRequest {
  private final RequestActivity activity;
  private final KeyspaceTraffic keyspace;
  private final String method;
  private final FinishedRequest.Kind kind;
  private final Requester requester;
  private final RequestKeys keys;
  private final int receivedBytes;
  private final Reply<A> reply;
  private final long begunAt;
  private final RequestTimer timer = new RequestTimer();
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private Status.Code code = Status.Code.OK;
  private long sentBytes;

  RecordedCall(
      RequestActivity activity,
      KeyspaceTraffic keyspace,
      String method,
      FinishedRequest.Kind kind,
      Requester requester,
      RequestKeys keys,
      int receivedBytes,
      Reply<A> reply) {
    this.activity = activity;
    this.keyspace = keyspace;
    this.method = method;
    this.kind = kind;
    this.requester = requester;
    this.keys = keys;
    this.receivedBytes = receivedBytes;
    this.reply = reply;
    this.begunAt = activity.now();
  }

  private void end(Status.Code result) {
    if (hasEnded.compareAndSet(false, true)) {
      code = result;
      long now = activity.now();
      activity.record(keyspace, this, timer, now - begunAt, now);
    }
  }

  @Override
  public void answer(A answer) {
    if (answer instanceof LeaseGrantResponse granted) {
      activity.noteLease(keyspace, granted.getID(), requester);
    }
    if (!isAbandoned()) {
      sentBytes = ((MessageLite) answer).getSerializedSize();
      end(Status.Code.OK);
    }
    reply.answer(answer);
  }

  @Override
  public void answerInParts(LongAnswer answer) {
    timer.enter(RequestTimer.Stage.SENDING, activity.now());
    reply.answerInParts(new RecordedParts(answer));
  }

  @Override
  public void fail(Status status) {
    end(status.getCode());
    reply.fail(status);
  }

  @Override
  public void drop() {
    reply.drop();
  }

  @Override
  public boolean isAbandoned() {
    boolean isAbandoned = reply.isAbandoned();
    if (isAbandoned) {
      end(Status.Code.CANCELLED);
    }
    return isAbandoned;
  }

  @Override
  public void onAbandon(Runnable action) {
    reply.onAbandon(() -> {
      end(Status.Code.CANCELLED);
      action.run();
    });
  }

  @Override
  public RequestTimer timer() {
    return timer;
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

  @Override
  public String method() {
    return method;
  }

  @Override
  public FinishedRequest.Kind kind() {
    return kind;
  }

  @Override
  public long receivedBytes() {
    return receivedBytes;
  }

  @Override
  public long sentBytes() {
    return sentBytes;
  }

  @Override
  public boolean hasFailed() {
    return code != Status.Code.OK;
  }

  @Override
  public String status() {
    return code.name();
  }

  @Override
  public Requester requester() {
    return requester;
  }

  @Override
  public RequestKeys keys() {
    return keys;
  }

  private final class RecordedParts implements LongAnswer {
    private final LongAnswer answer;

    RecordedParts(LongAnswer answer) {
      this.answer = answer;
    }

    @Override
    public long memory() {
      return answer.memory();
    }

    @Override
    public void next(Consumer<LongAnswer.Part> receiver, Consumer<Status> failed) {
      answer.next(
          part -> {
            sentBytes += part.bytes().remaining();
            if (part.isLast()) {
              end(Status.Code.OK);
            }
            receiver.accept(part);
          },
          status -> {
            end(status.getCode());
            failed.accept(status);
          });
    }

    @Override
    public void close() {
      end(Status.Code.CANCELLED);
      answer.close();
    }
  }
}
