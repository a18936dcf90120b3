package io.quorate.server.call.activity;

import io.grpc.Status;
import io.quorate.api.activity.ActivityGrpc;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.health.HealthGrpc;
import io.quorate.api.usage.UsageEntry.Kind;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestTimer;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.CallScope;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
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

  private RecordedCall(RequestActivity activity, UnaryCall<?, ?> call, KeyspaceTraffic keyspace) {
    this.activity = activity;
    this.call = call;
    this.keyspace = keyspace;
    this.user = call.head().identity().user();
    this.begunAt = activity.now();
  }

  /// Makes the activity listen to a call.
  public static void listen(RequestActivity activity, Call<?, ?> call) {
    if (call instanceof UnaryCall<?, ?> unary
        && !UNCOUNTED.contains(call.method().descriptor().getServiceName())) {
      RecordedCall recorded = new RecordedCall(activity, unary, keyspaceOf(unary, activity));
      unary.useTimer(recorded.timer);
      unary.listen(recorded);
    } else if (call instanceof StreamCall<?, ?> stream
        && call.method().has(Handler.Trait.AT_REPLICA)) {
      activity.keyspace(call.keyspace()).streams.count(stream);
    }
  }

  /// Counts a call that will not reach [#listen]. Only a suspended tenant's own call counts in its
  /// keyspace: an excluded login may be that of a former tenant.
  public static void countRefused(RequestActivity activity, Call<?, ?> call) {
    if (call instanceof UnaryCall<?, ?> unary) {
      CallScope scope = call.scope();
      boolean isOwn = scope.isConfined() && call.head().identity().exclusion().isEmpty();
      unary.listen(
          new RecordedCall(
              activity, unary, isOwn ? activity.keyspace(scope.keyspace()) : activity.cluster()));
    }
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
