package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.ResponseOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.session.CloseRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.OpenResponse;
import io.quorate.api.session.SessionGrpc;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import io.quorate.client.wire.ProtoBytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apiguardian.api.API;

/// Retries writes, and has each executed at most once (Raft thesis §6.3). Reads see what the
/// session has written and read before, at any node, as far as their [ReadLevel] requires.
///
/// A write is sent to one node after another until one answers with its result, or time is up.
/// However often it is sent, and whatever crashes, the cluster executes it at most once. If there
/// is no result when time is up, the outcome is [Outcome.Unknown]. The write may still be executed
/// until the session has executed one that it began afterwards.
///
/// A session expires if it is not used for ten minutes. Its writes then end with [Outcome.Failed]
/// and `NOT_FOUND`, and the program has to open another one. Only Quorate has sessions; at other
/// clusters [#open] fails with `UNIMPLEMENTED`.
///
/// Methods block, and may be called by many threads at once.
@API(status = STABLE)
public final class Session implements AutoCloseable {
  /// Writes that may be open at once; others wait.
  private static final int OPEN_MAX = 100;

  /// The cluster refuses a number that is this far above the lowest open one.
  private static final int NUMBERS_MAX = 1_000;

  /// A node has this part of the time to answer before the next one is asked.
  private static final int ATTEMPTS = 4;

  private static final Backoff BACKOFF =
      Backoff.exponential(Duration.ofMillis(5), Duration.ofMillis(200)).withFullJitter();

  /// The errors that an executed command may have as its result.
  private static final Set<Failure.Reason> RESULTS =
      Set.of(
          Failure.Reason.KEY_NOT_FOUND,
          Failure.Reason.LEASE_NOT_FOUND,
          Failure.Reason.COMPACTED,
          Failure.Reason.FUTURE_REVISION);

  private final Nodes nodes;
  private final Duration timeout;
  private final SessionState state;
  private final EtcdClient reads;
  private final OpenResponse opened;

  // Guarded by this object's lock.
  private final TreeSet<Long> open = new TreeSet<>();
  private long next = 1;

  /// The highest number of a write with an unknown outcome.
  private long lastUnknown;

  /// Is completed when the next write ends.
  private CompletableFuture<Void> acknowledged = new CompletableFuture<>();

  Session(Nodes nodes, Duration timeout, SessionState state) {
    this.nodes = nodes;
    this.timeout = timeout;
    this.state = state;
    this.reads = new EtcdClient(nodes, timeout).inSession(state);
    try {
      opened = openSession();
    } catch (RuntimeException e) {
      nodes.close();
      throw e;
    }
  }

  /// Opens a session with the cluster that has these nodes.
  ///
  /// @param timeout how long a write, and opening, may take
  /// @throws EtcdException if no node opens one in time
  public static Session open(List<Endpoint> endpoints, Duration timeout) {
    return open(endpoints, timeout, new SessionState());
  }

  /// As [#open(List, Duration)], but reads continue where another session has ended, perhaps in
  /// another process. Close that one first. Otherwise a write with an unknown outcome may still be
  /// executed, after those of this session.
  ///
  /// @param state of the other session
  public static Session open(List<Endpoint> endpoints, Duration timeout, SessionState state) {
    return new Session(Nodes.of(Environment.system(), endpoints, timeout), timeout, state);
  }

  /// What the next reads depend on.
  public SessionState state() {
    return state;
  }

  /// The key's value, if it has one.
  ///
  /// @throws EtcdException if no node answers in time, or with an error
  public Found get(Bytes key, ReadLevel level) {
    return reads.get(key, level);
  }

  /// Reads a range of keys.
  ///
  /// @throws EtcdException if no node answers in time, or with an error
  public Found get(KeyRange keys, ReadOptions options) {
    return reads.get(keys, options);
  }

  /// Sets a key, without a lease.
  @CheckReturnValue
  public Outcome<Written> put(Bytes key, Bytes value) {
    return put(ProtoBytes.put(key, value, 0));
  }

  /// Sets a key that exists until the lease ends. If the lease has ended, the put fails.
  ///
  /// @param lease of an [EtcdClient] of the same cluster
  @CheckReturnValue
  public Outcome<Written> put(Bytes key, Bytes value, Lease lease) {
    return put(ProtoBytes.put(key, value, lease.id()));
  }

  private Outcome<Written> put(PutRequest put) {
    return execute(
        RequestOp.newBuilder().setRequestPut(put),
        response -> new Written(response.getHeader().getRevision()));
  }

  @CheckReturnValue
  public Outcome<Deleted> delete(Bytes key) {
    return execute(
        RequestOp.newBuilder().setRequestDeleteRange(Op.deletion(KeyRange.key(key))),
        response -> {
          DeleteRangeResponse deleted = response.getResult().getResponseDeleteRange();
          return new Deleted(response.getHeader().getRevision(), deleted.getDeleted());
        });
  }

  /// Executes a transaction of the session's keyspace.
  @CheckReturnValue
  public Outcome<TxnResult> txn(Txn txn) {
    return execute(txn.request(), TxnResult::of);
  }

  /// As [#txn(Txn)], for a message of etcd's API.
  @CheckReturnValue
  public Outcome<TxnResponse> txn(TxnRequest request) {
    return execute(request, Function.identity());
  }

  private <T> Outcome<T> execute(TxnRequest request, Function<TxnResponse, T> value) {
    return execute(
        RequestOp.newBuilder().setRequestTxn(request),
        response -> {
          ResponseOp result = response.getResult();
          return value.apply(
              result.getResponseTxn().toBuilder().setHeader(response.getHeader()).build());
        });
  }

  /// Ends the session, if the cluster can be reached, and closes the connections. Writes that have
  /// no answer yet are cancelled.
  @Override
  public void close() {
    try {
      nodes
          .environment()
          .call(
              nodes.connection(nodes.preferred()),
              SessionGrpc.getCloseMethod(),
              deadline(timeout.toNanos() / ATTEMPTS),
              CloseRequest.newBuilder()
                  .setSession(opened.getSession())
                  .setGroup(opened.getGroup())
                  .build());
    } catch (StatusRuntimeException e) {
      // The session expires by itself.
    }
    nodes.close();
  }

  private OpenResponse openSession() {
    Deadline deadline = new Deadline();
    while (true) {
      int node = nodes.preferred();
      try {
        return nodes
            .environment()
            .call(
                nodes.connection(node),
                SessionGrpc.getOpenMethod(),
                deadline(deadline.attempt()),
                OpenRequest.getDefaultInstance());
      } catch (StatusRuntimeException e) {
        if (!isWorthRetrying(e.getStatus()) || !deadline.retry.tryPause()) {
          throw new EtcdException(nodes.endpoint(node), Failure.of(e.getStatus()));
        }
        nodes.leave(node);
      }
    }
  }

  private <T> Outcome<T> execute(RequestOp.Builder command, Function<ExecuteResponse, T> value) {
    Deadline deadline = new Deadline();
    Optional<ExecuteRequest> request = number(command, deadline);
    if (request.isEmpty()) {
      return new Outcome.Failed<>(
          new Failure("RESOURCE_EXHAUSTED", "earlier writes of this session are still open"));
    }
    long number = request.get().getNumber();
    boolean isKnown = false;
    try {
      Outcome<T> outcome = execute(request.get(), deadline, value);
      isKnown = !(outcome instanceof Outcome.Unknown<T>);
      return outcome;
    } finally {
      acknowledge(number, isKnown);
    }
  }

  /// A refusal says only that its own attempt was not executed. If an earlier attempt may have
  /// been, only the result of the command says whether it had an effect. So the further attempts
  /// only end the command.
  private <T> Outcome<T> execute(
      ExecuteRequest command, Deadline deadline, Function<ExecuteResponse, T> value) {
    ExecuteRequest request = command;
    Optional<Failure> refusal = Optional.empty();
    Optional<Failure> unknown = Optional.empty();
    while (true) {
      int node = nodes.preferred();
      WriteOutcomeTracer tracer = new WriteOutcomeTracer();
      Status status;
      try {
        return new Outcome.Done<>(
            value.apply(
                nodes
                    .environment()
                    .call(
                        ClientInterceptors.intercept(nodes.connection(node), state.interceptor()),
                        SessionGrpc.getExecuteMethod(),
                        deadline(deadline.attempt()).withStreamTracerFactory(tracer),
                        request)));
      } catch (StatusRuntimeException e) {
        status = e.getStatus();
      }
      Failure failure = Failure.of(status);
      if (isResult(status)) {
        boolean hasEnded = status.getCode() == Status.Code.OUT_OF_RANGE;
        return new Outcome.Failed<>(hasEnded ? refusal.orElse(failure) : failure);
      }
      boolean ended = hasSessionEnded(status);
      boolean isRefused =
          WriteOutcomeTracer.hasNoSpace(status) || tracer.of(status) instanceof Outcome.Failed<?>;
      if (!isRefused || (ended && unknown.isPresent())) {
        unknown = Optional.of(failure);
      }
      if (isRefused && unknown.isPresent() && !isWorthRetrying(status)) {
        refusal = Optional.of(failure);
        request = command.toBuilder().setEnd(true).build();
      }
      boolean retry =
          !ended && !nodes.isClosed() && (unknown.isPresent() || isWorthRetrying(status));
      if (!retry || !deadline.retry.tryPause()) {
        return unknown
            .<Outcome<T>>map(Outcome.Unknown::new)
            .orElseGet(() -> new Outcome.Failed<>(failure));
      }
      nodes.leave(node);
    }
  }

  /// Whether the command was executed, by this or an earlier attempt, with this error as its
  /// result. For all other errors the member has not proposed the command, or does not know its
  /// result.
  private static boolean isResult(Status status) {
    return RESULTS.contains(Failure.of(status).reason());
  }

  /// After that no attempt can find out whether the command was executed.
  private static boolean hasSessionEnded(Status status) {
    return status.getCode() == Status.Code.NOT_FOUND || status.getCode() == Status.Code.ABORTED;
  }

  /// Whether another member, or the same one later, may accept what this one refused.
  private static boolean isWorthRetrying(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE,
          DEADLINE_EXCEEDED,
          CANCELLED,
          INTERNAL,
          UNKNOWN,
          // Learners have no sessions.
          FAILED_PRECONDITION ->
          true;
      case RESOURCE_EXHAUSTED ->
          !WriteOutcomeTracer.isTooLarge(status) && !WriteOutcomeTracer.hasNoSpace(status);
      case OK,
          INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          ABORTED,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          DATA_LOSS,
          UNAUTHENTICATED ->
          false;
    };
  }

  private CallOptions deadline(long nanos) {
    return CallOptions.DEFAULT.withDeadline(nodes.environment().deadlineAfter(nanos));
  }

  /// Waits until another write may be open, and gives it the next number. Its execution must
  /// acknowledge all writes with an unknown outcome, so that they cannot be executed afterwards.
  ///
  /// @return nothing if time is up
  private Optional<ExecuteRequest> number(RequestOp.Builder command, Deadline deadline) {
    while (true) {
      CompletableFuture<Void> room;
      synchronized (this) {
        if (hasRoom()) {
          return Optional.of(numbered(command));
        }
        room = acknowledged;
      }
      try {
        if (deadline.left() <= 0 || !nodes.environment().await(room, deadline.left())) {
          return Optional.empty();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return Optional.empty();
      }
    }
  }

  private boolean hasRoom() {
    return open.isEmpty()
        || (open.size() < OPEN_MAX
            && next - open.first() < NUMBERS_MAX
            && open.first() >= lastUnknown);
  }

  private ExecuteRequest numbered(RequestOp.Builder command) {
    long number = next++;
    open.add(number);
    return ExecuteRequest.newBuilder()
        .setSession(opened.getSession())
        .setGroup(opened.getGroup())
        .setNumber(number)
        .setLowest(open.first())
        .setCommand(command)
        .build();
  }

  private synchronized void acknowledge(long number, boolean isKnown) {
    open.remove(number);
    if (!isKnown) {
      lastUnknown = Math.max(lastUnknown, number);
    }
    acknowledged.complete(null);
    acknowledged = new CompletableFuture<>();
  }

  /// The time that a write and its attempts have.
  private final class Deadline {
    private final long attemptNanos;
    private final long at;
    private final Retry retry;

    Deadline() {
      this.attemptNanos = Math.max(1, timeout.toNanos() / ATTEMPTS);
      this.at = nodes.environment().nanoTime() + timeout.toNanos();
      this.retry = Retry.until(at, BACKOFF, nodes.environment());
    }

    long left() {
      return at - nodes.environment().nanoTime();
    }

    /// How long the next attempt may take.
    long attempt() {
      return Math.max(1, Math.min(left(), attemptNanos));
    }
  }
}
