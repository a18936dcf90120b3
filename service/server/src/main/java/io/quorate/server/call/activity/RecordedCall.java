package io.quorate.server.call.activity;

import io.grpc.Status;
import io.quorate.api.activity.ActivityGrpc;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.health.HealthGrpc;
import io.quorate.api.usage.UsageEntry.Kind;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestTimer;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Step;
import io.quorate.server.call.StreamCall;
import io.quorate.server.call.UnaryCall;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reports a call of gRPC or of the JSON gateway to the [RequestActivity] when it ends.
@SuppressWarnings("exports") // only the server uses it
public final class RecordedCall implements CallListener, FinishedRequest {
  /// Their calls only watch the server.
  private static final Set<String> UNCOUNTED =
      Set.of(ActivityGrpc.SERVICE_NAME, HealthGrpc.SERVICE_NAME);

  private final RequestActivity activity;
  private final UnaryCall<?, ?> call;
  private final KeyspaceTraffic keyspace;
  private final String user;
  private final long begunAt;
  private final RequestTimer timer = new RequestTimer();
  private Status.Code code = Status.Code.OK;
  private long sentBytes;

  private RecordedCall(RequestActivity activity, UnaryCall<?, ?> call) {
    this.activity = activity;
    this.call = call;
    this.keyspace = keyspaceOf(call, activity);
    this.user = call.head().identity().user();
    this.begunAt = activity.now();
  }

  /// Makes the activity listen to each call.
  public static Step step(RequestActivity activity) {
    return call -> {
      if (call instanceof UnaryCall<?, ?> unary
          && !UNCOUNTED.contains(call.method().descriptor().getServiceName())) {
        RecordedCall recorded = new RecordedCall(activity, unary);
        unary.useTimer(recorded.timer);
        unary.listen(recorded);
      } else if (call instanceof StreamCall<?, ?> stream
          && call.method().has(Handler.Trait.AT_REPLICA)) {
        activity.keyspace(call.keyspace()).streams.count(stream);
      }
      call.proceed();
    };
  }

  /// A transaction over several keyspaces counts in the first one.
  private static KeyspaceTraffic keyspaceOf(UnaryCall<?, ?> call, RequestActivity activity) {
    if (!call.work().parts().isEmpty()) {
      return activity.keyspace(call.work().parts().getFirst().keyspace());
    }
    return call.method().has(Handler.Trait.AT_REPLICA)
        ? activity.keyspace(call.keyspace())
        : activity.cluster();
  }

  @Override
  public void onResult(Status status, @Nullable Object response) {
    if (response instanceof LeaseGrantResponse granted) {
      activity.noteLease(keyspace, granted.getID(), requester());
    } else if (response == null && status.isOk()) {
      timer.enter(RequestTimer.Stage.SENDING, activity.now());
    }
  }

  @Override
  public void onSent(long bytes) {
    sentBytes += bytes;
  }

  @Override
  public void onEnd(Status status) {
    code = status.getCode();
    long now = activity.now();
    activity.record(keyspace, this, timer, now - begunAt, now);
    if (kind() != Kind.WAIT) {
      activity.durations.add(call, status.isOk(), now - begunAt);
    }
  }

  @Override
  public String method() {
    return call.method().shortName();
  }

  @Override
  public Kind kind() {
    Effect effect = call.work().effect();
    if (effect == Effect.WAIT) {
      return Kind.WAIT;
    }
    return effect.isChange() ? Kind.WRITE : Kind.READ;
  }

  @Override
  public long receivedBytes() {
    return call.requestBytes();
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
    return new Requester(call.head().address(), user);
  }

  @Override
  public RequestKeys keys() {
    return call.work().keys();
  }
}
