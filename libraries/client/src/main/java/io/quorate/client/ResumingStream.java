package io.quorate.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.bytes.Backoff;
import io.quorate.client.connection.Channels;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A call with streams of requests and responses. When it breaks, it is opened again at the next
/// node, after a pause that grows.
///
/// A node without a leader ends the call. So does one that sends nothing at the beginning; later,
/// gRPC's pings find out whether a node still lives.
///
/// The first node names the group that holds the keyspace. If the stream continues with what it has
/// received, it names this group to the next nodes, which refuse another keyspace with the same
/// name.
///
/// All methods and the handler run in [#context], which executes one task at a time. They need no
/// locks.
final class ResumingStream<Q, R> {
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
  private static final Backoff FIRST_BACKOFF =
      Backoff.exponential(Duration.ofMillis(10), PAUSE_MAX);

  /// Uses the stream.
  interface Handler<R> {
    /// A new call has begun. Requests that were sent before get no response any more.
    void opened();

    void received(R response);

    /// The stream has ended, because no node would accept it.
    void failed(EtcdException failure);
  }

  private final UnaryCalls calls;
  private final MethodDescriptor<Q, R> method;
  private final boolean isOfOneKeyspace;
  private final Handler<R> handler;
  private final SynchronizationContext context =
      new SynchronizationContext((thread, error) -> fail(error));

  private @Nullable Attempt current; // null during a pause, and while the stream is closed
  private CompletableFuture<Void> timer = CompletableFuture.completedFuture(null);
  private Backoff backoff = FIRST_BACKOFF;
  private @Nullable EtcdException lastFailure;

  /// The group of the keyspace, 0 while it is unknown.
  private long group;

  /// The history of the keyspace, 0 while it is unknown. It is another one if the keyspace was
  /// restored or has lost changes.
  private long history;

  /// @param isOfOneKeyspace whether the stream ends if its keyspace is dropped
  ResumingStream(
      UnaryCalls calls,
      MethodDescriptor<Q, R> method,
      boolean isOfOneKeyspace,
      Handler<R> handler) {
    this.calls = calls;
    this.method = method;
    this.isOfOneKeyspace = isOfOneKeyspace;
    this.handler = handler;
  }

  SynchronizationContext context() {
    return context;
  }

  /// Why the last call ended.
  EtcdException lastFailure() {
    return lastFailure == null ? failure("UNAVAILABLE", "no response in time") : lastFailure;
  }

  /// An error that names the present node.
  EtcdException failure(String code, String message) {
    Nodes nodes = calls.nodes();
    int node = current == null ? nodes.preferred() : current.node;
    return new EtcdException(nodes.endpoint(node), new Failure(code, message));
  }

  void open() {
    int node = calls.nodes().preferred();
    Attempt attempt = new Attempt(node, calls.newCall(node, method));
    current = attempt;
    Metadata headers = new Metadata();
    headers.put(Channels.REQUIRES_LEADER, "true");
    if (isOfOneKeyspace) {
      if (group != 0) {
        headers.put(Channels.KEYSPACE_GROUP, Long.toUnsignedString(group));
      }
      headers.put(
          Channels.KEYSPACE_HISTORY,
          history == 0 ? Channels.ASK_FOR_HISTORY : Long.toUnsignedString(history));
    }
    attempt.call.start(attempt, headers);
    timer =
        calls
            .environment()
            .after(calls.attemptTimeout(), context, () -> reopen("no response in time"));
    handler.opened();
  }

  /// Sends a request, unless there is no connection at present.
  void send(Q request) {
    if (current != null) {
      current.call.sendMessage(request);
    }
  }

  /// Allows one more response. Without that, the node has to wait.
  void request() {
    if (current != null) {
      current.call.request(1);
    }
  }

  /// Gives up the node.
  void reopen(String reason) {
    if (current != null) {
      current.call.cancel(reason, null);
      ended(current, Status.DEADLINE_EXCEEDED.withDescription(reason));
    }
  }

  /// The next call may continue in another history.
  void forgetHistory() {
    history = 0;
  }

  /// Ends the call. The stream may be opened again.
  void close() {
    timer.cancel(false);
    if (current != null) {
      current.call.cancel("closed by the client", null);
      current = null;
    }
  }

  private void ended(Attempt attempt, Status status) {
    Nodes nodes = calls.nodes();
    timer.cancel(false);
    current = null;
    nodes.leave(attempt.node);
    EtcdException failure = new EtcdException(nodes.endpoint(attempt.node), Failure.of(status));
    lastFailure = failure;
    if (nodes.isClosed() || !isTemporary(status)) {
      handler.failed(failure);
      return;
    }
    backoff = attempt.hasLasted(PAUSE_MAX) ? FIRST_BACKOFF : backoff.doubled();
    Duration pause = backoff.pause(calls.environment()::random);
    timer = calls.environment().after(pause, context, this::open);
  }

  /// As in etcd's own client: after `INTERNAL`, too, the next node may accept the call.
  private static boolean isTemporary(Status status) {
    return Nodes.isFaultOfNode(status) || status.getCode() == Status.Code.INTERNAL;
  }

  /// Ends the stream after an error in this process, such as too little memory.
  private void fail(Throwable error) {
    EtcdException failure = failure("INTERNAL", "a response that cannot be handled: " + error);
    close();
    handler.failed(failure);
  }

  /// One call to one node.
  private final class Attempt extends ClientCall.Listener<R> {
    private final int node;
    private final ClientCall<Q, R> call;
    private final long beganNanos = calls.environment().nanoTime();

    Attempt(int node, ClientCall<Q, R> call) {
      this.node = node;
      this.call = call;
    }

    boolean hasLasted(Duration time) {
      return calls.environment().nanoTime() - beganNanos >= time.toNanos();
    }

    @Override
    public void onHeaders(Metadata headers) {
      context.execute(() -> {
        if (current == this) {
          group = group == 0 ? Channels.keyspaceGroup(headers) : group;
          history = history == 0 ? Channels.keyspaceHistory(headers) : history;
        }
      });
    }

    @Override
    public void onMessage(R response) {
      context.execute(() -> {
        if (current == this) {
          timer.cancel(false);
          handler.received(response);
        }
      });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      context.execute(() -> {
        if (current == this) {
          ended(this, status);
        }
      });
    }
  }
}
