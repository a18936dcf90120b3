package io.quorate.server.call.forward;

import io.grpc.Status;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.PartEncoder;
import io.quorate.server.base.rpc.RequestTimer.Stage;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Call;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.StreamCall;
import io.quorate.server.call.UnaryCall;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Decides for each call of a client whether this member executes it or forwards it. The port ends
/// a call at its deadline, and that cancels it at the replica, too.
///
/// Thread-safe.
public final class Forwarder {
  /// How long a slow replica is tried last.
  private static final int SLOW_PERIODS = 20;

  private static final int MESSAGES_WITH_CHECKPOINTS = 16;

  private final ForwardingParts parts;
  private final KeyspaceRoutes routes;
  private final DetachedCalls detached;
  private final OrphanedPlaces orphans;
  private final LongAdder forwarded = new LongAdder();
  private volatile boolean isStopped;

  // Owned by the node's thread.
  private final Set<ForwardedCall> lasting = new LinkedHashSet<>();
  private final Set<ForwardedCall> brief = new LinkedHashSet<>();
  private final Map<Object, Long> connectionIds = new WeakHashMap<>();
  private long lastConnectionId;

  public Forwarder(ForwardingParts parts, KeyspaceSelector selector) {
    this.parts = parts;
    this.routes = parts.routes();
    this.detached = new DetachedCalls(parts);
    this.orphans = new OrphanedPlaces(parts, detached, selector);
  }

  /// The method that replicas must serve for this class, and only to members.
  public ApiMethod<?, ?> method() {
    return orphans.method();
  }

  /// Whether all members resume the lasting calls of others at this cluster version.
  public static boolean canResumeAt(ClusterVersion version) {
    return Format.PEER_MESSAGES.newestAt(version) >= MESSAGES_WITH_CHECKPOINTS;
  }

  /// A [io.quorate.server.call.Step]. A [LastingCall] passes it again for each of its attachments.
  public void route(Call<?, ?> call) {
    if (!call.method().has(Handler.Trait.AT_REPLICA)) {
      call.proceed();
      return;
    }
    switch (call) {
      case UnaryCall<?, ?> unary
          when unary.work().effect() == Effect.WAIT
              && !call.attachment().isLasting()
              && parts.canResume().getAsBoolean() ->
          new LastingWait<>(parts, detached, orphans, unary).attach();
      case StreamCall<?, ?> stream when !call.attachment().isLasting() -> beginStream(stream);
      case UnaryCall<?, ?> unary -> routeUnary(unary);
      case StreamCall<?, ?> stream -> routeStream(stream);
    }
  }

  private <Q, A> void beginStream(StreamCall<Q, A> call) {
    call.newPosition()
        .ifPresentOrElse(
            position -> new LastingStream<>(parts, detached, call, position).begin(),
            () -> routeStream(call));
  }

  /// This member tries a call itself although it may have no replica, or lose it meanwhile.
  private void routeUnary(UnaryCall<?, ?> call) {
    if (routes.hasFitterReplica(call.keyspace()) && suitsAnyReplica(call)) {
      forward(call, false);
    } else if (routes.isEverywhere(call.keyspace())
        || (call.attachment().isLasting() && routes.isLocal(call.keyspace()))) {
      call.proceed();
    } else if (routes.isLocal(call.keyspace())) {
      call.ifReplicaIsGone(error -> forward(call, !Errors.isWithoutEffect(error)));
      call.proceed();
    } else {
      forward(call, false);
    }
  }

  /// False for a call about this member's own copy, such as its status or its hash.
  private static boolean suitsAnyReplica(UnaryCall<?, ?> call) {
    Effect effect = call.work().effect();
    return (effect.usesKeyspace() || call.method().has(Handler.Trait.SESSION_OPTIONS))
        && (!effect.isLocal() || call.method().has(Handler.Trait.READ_OPTIONS));
  }

  private <Q, A> void forward(UnaryCall<Q, A> call, boolean mayHaveEffect) {
    if (isStopped) { // the node's thread may have ended
      call.fail(mayHaveEffect ? Errors.STOPPED : Errors.withoutEffect(Errors.STOPPED));
      return;
    }
    call.enter(Stage.FORWARDING, parts.nodeClock().getAsLong());
    PartEncoder encoder = call.newPartEncoder();
    ForwardedRequest.Body body =
        new ForwardedRequest.Body(
            call.method().fullName(),
            encoder == null ? "" : encoder.format(),
            call.shortBytesMax(),
            Wire.encode(call.method().descriptor().getRequestMarshaller(), call.request()));
    ForwardedCall forwarded =
        new ForwardedCall(parts, call.head(), body, new UnaryRelay<>(parts, call), mayHaveEffect);
    begin(forwarded, call.client());
    call.onAbandon(() -> parts.calls().execute(() -> forwarded.fail(Status.CANCELLED)));
  }

  /// The route of a stream must be known before its first request is passed on.
  private void routeStream(StreamCall<?, ?> call) {
    if (routes.isUnlisted(call.keyspace())) {
      parts
          .keyspaces()
          .refreshFor(
              call.keyspace(),
              outcome ->
                  call.continueRead(outcome, _ -> call.answerBy(Runnable::run, () -> open(call))));
    } else {
      open(call);
    }
  }

  private <Q, A> void open(StreamCall<Q, A> call) {
    if (routes.isLocal(call.keyspace())
        && (call.method().has(Handler.Trait.FIXED_STATE)
            || !routes.hasFitterReplica(call.keyspace()))) {
      call.proceed();
    } else {
      StreamRelay<Q, A> relay = new StreamRelay<>(parts, call);
      begin(relay.call(), this);
      call.passTo(relay);
    }
  }

  private void begin(ForwardedCall call, Object connection) {
    forwarded.increment();
    parts
        .calls()
        .execute(() -> {
          if (isStopped) {
            call.fail(Errors.withoutEffect(Errors.STOPPED));
          } else {
            Set<ForwardedCall> open = call.isLasting() ? lasting : brief;
            open.add(call);
            call.begin(
                connectionIds.computeIfAbsent(connection, _ -> ++lastConnectionId),
                () -> open.remove(call));
          }
        });
  }

  /// A replica is slow if it has not responded for half a period. Called on the node's thread.
  void findSlowReplicas(Duration period) {
    long now = parts.scheduler().nanoTime();
    routes.slow().forgetBefore(now - SLOW_PERIODS * period.toNanos());
    brief.forEach(call -> call.checkResponseSince(now - period.toNanos() / 2));
  }

  public MetricSource metrics() {
    return text -> {
      text.counter(
          "quorate_forwarded_calls_total",
          forwarded.sum(),
          "Calls that this member has passed to a replica of their keyspace.");
      text.counter(
          "quorate_resumed_calls_total",
          detached.resumptions(),
          "Attempts to continue a stream, or a wait for a lock, after the loss of its replica.");
    };
  }

  /// Refuses new calls, and ends those that would not end by themselves.
  public void stop() {
    isStopped = true;
    detached.stop();
    parts.calls().execute(() -> List.copyOf(lasting).forEach(call -> call.fail(Errors.STOPPED)));
  }
}
