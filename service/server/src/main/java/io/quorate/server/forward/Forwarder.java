package io.quorate.server.forward;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.server.auth.Credentials;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.DeferredRequests;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.PartEncoder;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.ReplyTask;
import io.quorate.server.rpc.RequestTimer.Stage;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.StreamMethod.Answers;
import io.quorate.server.rpc.StreamMethod.Requests;
import io.quorate.server.rpc.UnaryMethod;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// Decides for each call of a client whether this member executes it or forwards it. The port ends
/// a call at its deadline, and that cancels it at the replica, too.
///
/// Thread-safe.
public final class Forwarder {
  private final ForwardingParts parts;
  private final KeyspaceRoutes routes;
  private final LongAdder forwarded = new LongAdder();
  private volatile boolean isStopped;

  // Owned by the node's thread.
  private final Set<ForwardedCall> open = new LinkedHashSet<>();
  private final Map<Object, Long> connectionIds = new WeakHashMap<>();
  private long lastConnectionId;

  public Forwarder(ForwardingParts parts) {
    this.parts = parts;
    this.routes = parts.routes();
  }

  /// The same method for keyspaces on any member.
  public ApiMethod route(ApiMethod local) {
    return switch (local) {
      case UnaryMethod<?, ?> unary -> routeUnary(unary);
      case StreamMethod<?, ?> stream -> routeStream(stream);
    };
  }

  /// As [#route], for a unary method.
  public <Q, A> UnaryMethod<Q, A> routeUnary(UnaryMethod<Q, A> local) {
    return new UnaryMethod<>(
        local.method(),
        (request, reply) -> {
          String name = KeyspaceSelector.selected();
          if (routes.isEverywhere(name)) {
            local.handler().accept(request, reply);
          } else if (routes.isLocal(name)) {
            Context context = Context.current();
            Consumer<Status> elsewhere =
                error ->
                    context.run(() ->
                        forward(local.method(), request, reply, !Errors.isWithoutEffect(error)));
            local.handler().accept(request, new LocalAttempt<>(request, reply, elsewhere));
          } else {
            forward(local.method(), request, reply, false);
          }
        });
  }

  private <Q, A> void forward(
      MethodDescriptor<Q, A> method, Q request, Reply<A> reply, boolean mayHaveEffect) {
    if (isStopped) { // the node's thread may have ended
      reply.fail(mayHaveEffect ? Errors.STOPPED : Errors.withoutEffect(Errors.STOPPED));
      return;
    }
    reply.enter(Stage.FORWARDING, parts.nodeClock().getAsLong());
    PartEncoder encoder = reply.newPartEncoder();
    ForwardedRequest.Body body =
        new ForwardedRequest.Body(
            method.getFullMethodName(),
            encoder == null ? "" : encoder.format(),
            reply.shortBytesMax(),
            Wire.encode(method.getRequestMarshaller(), request));
    UnaryRelay<A> relay = new UnaryRelay<>(parts, method.getResponseMarshaller(), request, reply);
    ForwardedCall call = new ForwardedCall(parts, currentContext(), body, relay, mayHaveEffect);
    begin(call, reply.client());
    reply.onAbandon(() -> parts.calls().execute(() -> call.fail(Status.CANCELLED)));
  }

  private <Q, A> StreamMethod<Q, A> routeStream(StreamMethod<Q, A> local) {
    return new StreamMethod<>(
        local.method(),
        client ->
            routes.isUnlisted(KeyspaceSelector.selected())
                ? openAfterRefresh(local, client)
                : open(local, client),
        local.message());
  }

  /// A stream cannot change its replica, so its route must be known before it begins.
  private <Q, A> Requests<Q> openAfterRefresh(StreamMethod<Q, A> local, Answers<A> client) {
    DeferredRequests<Q> requests = new DeferredRequests<>();
    Context context = Context.current();
    OpenCall call = client::fail;
    Runnable begin = new ReplyTask(call, () -> requests.passTo(open(local, client)));
    parts
        .keyspaces()
        .refreshFor(
            KeyspaceSelector.selected(),
            outcome -> call.continueRead(outcome, _ -> context.run(begin)));
    return requests;
  }

  private <Q, A> Requests<Q> open(StreamMethod<Q, A> local, Answers<A> client) {
    if (routes.isLocal(KeyspaceSelector.selected())) {
      return local.call().apply(client);
    }
    StreamRelay<Q, A> relay = new StreamRelay<>(parts, local.method(), currentContext(), client);
    begin(relay.call(), this);
    return relay;
  }

  private CallContext currentContext() {
    return CallContext.current(credentials ->
        credentials instanceof Credentials.Token
            && parts.logins().caller(credentials, parts.users().latest().state()).isPresent());
  }

  private void begin(ForwardedCall call, Object connection) {
    forwarded.increment();
    parts
        .calls()
        .execute(() -> {
          if (isStopped) {
            call.fail(Errors.withoutEffect(Errors.STOPPED));
          } else {
            open.add(call);
            call.begin(
                connectionIds.computeIfAbsent(connection, _ -> ++lastConnectionId),
                () -> open.remove(call));
          }
        });
  }

  public MetricSource metrics() {
    return text ->
        text.counter(
            "quorate_forwarded_calls_total",
            forwarded.sum(),
            "Calls that this member has passed to a replica of their keyspace.");
  }

  /// Refuses new calls, and ends those that would not end by themselves.
  public void stop() {
    isStopped = true;
    parts
        .calls()
        .execute(() ->
            List.copyOf(open).stream()
                .filter(ForwardedCall::isLasting)
                .forEach(call -> call.fail(Errors.STOPPED)));
  }
}
