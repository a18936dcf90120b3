package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.errorprone.annotations.CheckReturnValue;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Decision;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.api.transaction.ReadAgainResponse;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Transactions over several keyspaces of a Quorate cluster. They are atomic and strict
/// serializable.
///
/// All requests of an attempt go to one node. If it does not answer, the next attempt goes to the
/// next node. Methods block, and may be called by many threads at once.
@API(status = STABLE)
public final class Transactions implements AutoCloseable {
  /// The message of an error begins with this if the transaction is certainly not committed.
  private static final String NOTHING_DONE = "quorate: nothing was done";

  private static final Duration PAUSE_MIN = Duration.ofMillis(2);
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);

  /// An attempt that reads no more keys mostly takes as long as those that it conflicts with, and
  /// begins again without a reservation.
  private static final int FEW_KEYS = 4;

  /// After so many conflicts it gets one all the same. Its body may be slow, and fast transactions
  /// would change the keys during each attempt.
  private static final int CONFLICTS_MAX = 4;

  /// If an attempt reads for longer, its reads are mostly out of date at the commit.
  private static final Duration LONG_READS = Duration.ofMillis(100);

  /// After this time a server ends a reservation.
  private static final Duration RESERVATION_MAX = Duration.ofSeconds(3);

  private final Nodes nodes;
  private final Duration timeout;
  private final TransactionAdmin admin;

  Transactions(Nodes nodes, Duration timeout) {
    this.nodes = nodes;
    this.timeout = timeout;
    this.admin = new TransactionAdmin(new UnaryCalls(nodes, timeout));
  }

  /// @param timeout how long a transaction may take, with all its attempts
  public static Transactions of(List<Endpoint> endpoints, Duration timeout) {
    return new Transactions(Nodes.of(endpoints, timeout), timeout);
  }

  /// As [#of(List, Duration)].
  ///
  /// @param protocol has no effect: the decision log decides all transactions
  /// @deprecated use [#of(List, Duration)]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public static Transactions of(List<Endpoint> endpoints, Duration timeout, Protocol protocol) {
    return of(endpoints, timeout);
  }

  /// What a transaction does. It may run several times; only the last time takes effect. The values
  /// that it reads may be of different moments. Then it runs again, whatever it returns or throws.
  @FunctionalInterface
  public interface Body<A> {
    A run(Attempt attempt);
  }

  /// Runs a transaction until it is committed, refused for good, or time is up.
  ///
  /// If it is aborted because one of many keys that it had read has changed, or several times
  /// because of a few keys, the next attempt reads all of them at once and reserves them:
  /// transactions that write them wait for three seconds at most. A body that takes longer can
  /// starve.
  ///
  /// If a read fails, the attempt fails, too, even if the body ignores the exception.
  ///
  /// What the body throws reaches the caller only if all values that it had read were valid at one
  /// moment. Otherwise the body runs again.
  @CheckReturnValue
  public <A> Outcome<A> run(Body<A> body) {
    return run(body, System.nanoTime() + timeout.toNanos());
  }

  /// Runs a transaction that takes effect at most once, however often this is called with the same
  /// key, also by other processes. So a program that does not know an outcome, for example because
  /// it has crashed, calls this again until the outcome is [Outcome.Done].
  ///
  /// The transaction also stores its result under the key. If the key exists, its value is the
  /// result, and the body does not run. Delete the key when nobody will repeat the transaction.
  ///
  /// This method itself repeats a transaction with an unknown outcome while there is time.
  ///
  /// @param keyspace holds the key
  /// @param key identifies what the transaction does, such as one transfer of money
  /// @return if failed, this call has had no effect and never will; an earlier one may have had
  @CheckReturnValue
  public Outcome<Bytes> runOnce(String keyspace, Bytes key, Body<Bytes> body) {
    Body<Bytes> once =
        attempt ->
            attempt
                .get(keyspace, key)
                .orElseGet(() -> {
                  Bytes result = body.run(attempt);
                  attempt.put(keyspace, key, result);
                  return result;
                });
    long end = System.nanoTime() + timeout.toNanos();
    Outcome<Bytes> outcome = run(once, end);
    while (outcome instanceof Outcome.Unknown && System.nanoTime() < end && sleep(PAUSE_MAX)) {
      Outcome<Bytes> repeated = run(once, end);
      if (repeated instanceof Outcome.Failed) {
        return outcome; // the earlier attempt may have been committed
      }
      outcome = repeated;
    }
    return outcome;
  }

  private <A> Outcome<A> run(Body<A> body, long end) {
    Optional<Attempt> aborted = Optional.empty();
    boolean isTooSlow = false;
    int conflicts = 0;
    for (Duration pause = PAUSE_MIN; ; pause = longer(pause)) {
      int node = nodes.preferred();
      Attempt attempt =
          new Attempt(nodes.connection(node), end, nodes.attemptTimeout(timeout), !isTooSlow);
      Status status;
      try {
        aborted.ifPresent(attempt::readAgain);
        A result = body.run(attempt);
        attempt.commit();
        return new Outcome.Done<>(result);
      } catch (RuntimeException | Error e) {
        status = attempt.failureAfter(e);
        if (status.isOk()) {
          throw e;
        }
      }
      Failure failure = Failure.of(status);
      if (attempt.mayBeCommitted(status)) {
        if (Nodes.isFaultOfNode(status)) {
          nodes.leave(node);
        }
        return new Outcome.Unknown<>(failure);
      }
      boolean again = isWorthRetrying(status);
      if (again && status.getCode() != Status.Code.ABORTED) {
        nodes.leave(node);
      }
      if (!again || System.nanoTime() + pause.toNanos() >= end || !sleep(pause)) {
        return new Outcome.Failed<>(failure);
      }
      isTooSlow |= attempt.hasOutlastedReservation();
      boolean isConflict = status.getCode() == Status.Code.ABORTED;
      conflicts += isConflict ? 1 : 0;
      aborted =
          !isTooSlow && isConflict && (attempt.keysRead() > FEW_KEYS || conflicts >= CONFLICTS_MAX)
              ? Optional.of(attempt)
              : Optional.empty();
    }
  }

  private static Duration longer(Duration pause) {
    Duration twice = pause.multipliedBy(2);
    return twice.compareTo(PAUSE_MAX) < 0 ? twice : PAUSE_MAX;
  }

  /// Whether a new attempt may succeed. Another node may accept what a learner refuses. A keyspace
  /// without room has none on any node.
  private static boolean isWorthRetrying(Status status) {
    return switch (status.getCode()) {
      case ABORTED, UNAVAILABLE, DEADLINE_EXCEEDED, FAILED_PRECONDITION -> true;
      case RESOURCE_EXHAUSTED ->
          !WriteOutcomeTracer.isTooLarge(status) && !WriteOutcomeTracer.hasNoSpace(status);
      default -> false;
    };
  }

  /// Random, so that two transactions that conflict do not begin again at the same time.
  ///
  /// @return false if the thread was interrupted
  private static boolean sleep(Duration atMost) {
    try {
      TimeUnit.NANOSECONDS.sleep(ThreadLocalRandom.current().nextLong(atMost.toNanos()));
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// One attempt: what it has read, and what it is going to write.
  public static final class Attempt {
    /// The data that a keyspace had when it was read. It has other data if it was dropped and
    /// created again, if it was restored, or if the cluster has lost its data.
    ///
    /// @param group the keyspace's group, or 0 if the server does not name it
    /// @param history 0 if the server does not name it
    private record Origin(long group, long history) {}

    private record Found(RangeResponse range, Origin origin) {}

    private static final class Accesses {
      final List<Seen> readSet = new ArrayList<>();

      /// Of all that was read.
      Origin origin = new Origin(0, 0);

      final SortedMap<Bytes, Optional<Bytes>> values = new TreeMap<>();
      final SortedMap<Bytes, Optional<Bytes>> writes = new TreeMap<>();
    }

    private final ManagedChannel channel;
    private final long end;
    private final Duration attemptTimeout;
    private final SortedMap<String, Accesses> keyspaces = new TreeMap<>();
    private final WriteOutcomeTracer tracer = new WriteOutcomeTracer();

    /// What the last attempt had read, as it was when this one began, by keyspace and key.
    private final Map<String, Map<Bytes, Found>> prefetched = new HashMap<>();

    /// See [ReadAgainResponse#getTurn]; 0 if there is none.
    private long reservation;

    private long bodyBegun = System.nanoTime();
    private long bodyDone;

    /// Whether slow reads may return old values, to find out quickly which keys the next attempt
    /// has to reserve.
    private boolean allowsOldValues;

    /// Whether a commit that writes something was sent.
    private boolean commitSent;

    /// Of the first request that has failed.
    private @Nullable AttemptFailedException failure;

    private Attempt(
        ManagedChannel channel, long end, Duration attemptTimeout, boolean allowsOldValues) {
      this.channel = channel;
      this.end = end;
      this.attemptTimeout = attemptTimeout;
      this.allowsOldValues = allowsOldValues;
    }

    private Accesses accesses(String keyspace) {
      return keyspaces.computeIfAbsent(keyspace, absent -> new Accesses());
    }

    /// The value of a key, as this transaction sees it.
    ///
    /// @throws AttemptFailedException if no node answers, or with an error. Let it pass
    public Optional<Bytes> get(String keyspace, Bytes key) {
      Accesses accesses = accesses(keyspace);
      if (accesses.writes.containsKey(key)) {
        return accesses.writes.get(key);
      }
      return accesses.values.computeIfAbsent(key, absent -> read(keyspace, accesses, absent));
    }

    /// Makes a request. After a failure there are no others, so that an attempt whose body ignores
    /// the exception is not committed.
    private <R> R request(Supplier<R> request) {
      if (failure != null) {
        throw failure;
      }
      try {
        return request.get();
      } catch (StatusRuntimeException e) {
        failure = new AttemptFailedException(e);
        throw failure;
      }
    }

    private Optional<Bytes> read(String keyspace, Accesses accesses, Bytes key) {
      Found ahead = prefetched.getOrDefault(keyspace, Map.of()).get(key);
      Found found = request(() -> ahead == null ? readFromNode(keyspace, key) : ahead);
      if (!accesses.readSet.isEmpty() && !found.origin.equals(accesses.origin)) {
        return request(() -> {
          // Or the server is of another release since the first read, and names them now.
          throw Status.UNAVAILABLE
              .withDescription(
                  "keyspace %s has other data since it was read; begin again".formatted(keyspace))
              .asRuntimeException();
        });
      }
      accesses.origin = found.origin;
      accesses.readSet.add(
          Seen.newBuilder()
              .setKey(ProtoBytes.of(key))
              .setRevision(found.range.getHeader().getRevision())
              .setCount(found.range.getCount())
              .build());
      return found.range.getKvsList().stream()
          .map(kv -> ProtoBytes.bytes(kv.getValue()))
          .findFirst();
    }

    /// A serializable read does not wait for prepared transactions that are about to change the
    /// key. The commit validates the value.
    private Found readFromNode(String keyspace, Bytes key) {
      boolean serializable =
          allowsOldValues
              && keysRead() > FEW_KEYS
              && System.nanoTime() - bodyBegun > LONG_READS.toNanos();
      AtomicReference<Metadata> trailers = new AtomicReference<>();
      RangeResponse range =
          ClientCalls.blockingUnaryCall(
              ClientInterceptors.intercept(
                  Channels.withHistory(channel, keyspace),
                  MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers)),
              KVGrpc.getRangeMethod(),
              withDeadline(requestTimeout()),
              RangeRequest.newBuilder()
                  .setKey(ProtoBytes.of(key))
                  .setSerializable(serializable)
                  .build());
      return new Found(
          range,
          new Origin(
              Channels.keyspaceGroup(trailers.get()), Channels.keyspaceHistory(trailers.get())));
    }

    /// Reads at once what another attempt had read, and reserves it. If the node refuses, because
    /// it is of an older release, a learner or overloaded, the body reads key by key. If it does
    /// not answer, the attempt fails. But first it may wait for the reservation of another
    /// transaction to end.
    private void readAgain(Attempt aborted) {
      request(() -> tryReadAgain(aborted));
    }

    private boolean tryReadAgain(Attempt aborted) {
      ReadAgainRequest.Builder request = ReadAgainRequest.newBuilder();
      aborted.keyspaces.forEach((keyspace, accesses) -> {
        Part.Builder part = part(keyspace, accesses);
        accesses.writes.keySet().forEach(key -> part.addWrites(write(key, Optional.empty())));
        request.addParts(part);
      });
      ReadAgainResponse answer;
      try {
        answer =
            ClientCalls.blockingUnaryCall(
                channel,
                TransactionsGrpc.getReadAgainMethod(),
                withDeadline(leftOf(attemptTimeout.plus(RESERVATION_MAX))),
                request.build());
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
          throw e;
        }
        allowsOldValues = false;
        return false;
      }
      reservation = answer.getTurn();
      bodyBegun = System.nanoTime();
      for (int i = 0; i < answer.getFoundCount(); i++) {
        Part part = request.getParts(i);
        Map<Bytes, Found> found = new HashMap<>();
        for (RangeResponse range : answer.getFound(i).getRangesList()) {
          Bytes key = ProtoBytes.bytes(part.getSeen(found.size()).getKey());
          found.put(key, new Found(range, new Origin(part.getGroup(), part.getHistory())));
        }
        prefetched.put(part.getKeyspace(), found);
      }
      return true;
    }

    private int keysRead() {
      return keyspaces.values().stream().mapToInt(accesses -> accesses.readSet.size()).sum();
    }

    private boolean hasOutlastedReservation() {
      return reservation != 0 && bodyDone - bodyBegun > RESERVATION_MAX.toNanos();
    }

    public void put(String keyspace, Bytes key, Bytes value) {
      accesses(keyspace).writes.put(key, Optional.of(value));
    }

    public void delete(String keyspace, Bytes key) {
      accesses(keyspace).writes.put(key, Optional.empty());
    }

    private static CallOptions withDeadline(Duration time) {
      return CallOptions.DEFAULT.withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(1, end - System.nanoTime()));
    }

    private Duration requestTimeout() {
      return leftOf(attemptTimeout);
    }

    private Duration leftOf(Duration atMost) {
      Duration left = left();
      return left.compareTo(atMost) < 0 ? left : atMost;
    }

    /// Only this node can answer whether the transaction is committed. So the commit, once it is
    /// sent, may take all the time that is left.
    private void commit() {
      bodyDone = System.nanoTime();
      CommitRequest.Builder commit = CommitRequest.newBuilder().setTurn(reservation);
      keyspaces.forEach((keyspace, accesses) -> {
        Part.Builder part = part(keyspace, accesses);
        accesses.writes.forEach((key, value) -> part.addWrites(write(key, value)));
        commit.addParts(part);
      });
      var unused =
          request(() -> {
            Channels.awaitConnection(channel, requestTimeout());
            commitSent = keyspaces.values().stream().anyMatch(each -> !each.writes.isEmpty());
            return ClientCalls.blockingUnaryCall(
                channel,
                TransactionsGrpc.getCommitMethod(),
                withDeadline(left()).withStreamTracerFactory(tracer),
                commit.build());
          });
    }

    /// Why this attempt has failed, or `OK` if an exception is for the caller: the body alone is
    /// responsible for it, because all that it had read was valid at one moment, or it hides the
    /// answer to a commit, such as a lack of memory. The body must not run again then.
    private Status failureAfter(Throwable thrown) {
      if (failure == null && commitSent) {
        return Status.OK;
      }
      if (failure == null) {
        bodyDone = System.nanoTime();
        try {
          validateReads();
          return Status.OK;
        } catch (StatusRuntimeException e) {
          return e.getStatus()
              .augmentDescription("the transaction failed on values that may be old: " + thrown);
        }
      }
      return failure.getStatus();
    }

    /// Commits a transaction that has only read.
    private void validateReads() {
      if (keysRead() == 0) {
        return;
      }
      CommitRequest.Builder reads = CommitRequest.newBuilder().setTurn(reservation);
      keyspaces.forEach((keyspace, accesses) -> reads.addParts(part(keyspace, accesses)));
      var unused =
          ClientCalls.blockingUnaryCall(
              channel,
              TransactionsGrpc.getCommitMethod(),
              withDeadline(requestTimeout()),
              reads.build());
    }

    /// Without writes.
    private static Part.Builder part(String keyspace, Accesses accesses) {
      return Part.newBuilder()
          .setKeyspace(keyspace)
          .setGroup(accesses.origin.group)
          .setHistory(accesses.origin.history)
          .addAllSeen(accesses.readSet);
    }

    private static RequestOp write(Bytes key, Optional<Bytes> value) {
      return value
          .map(written ->
              RequestOp.newBuilder()
                  .setRequestPut(
                      PutRequest.newBuilder()
                          .setKey(ProtoBytes.of(key))
                          .setValue(ProtoBytes.of(written)))
                  .build())
          .orElseGet(() ->
              RequestOp.newBuilder()
                  .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ProtoBytes.of(key)))
                  .build());
    }

    private boolean mayBeCommitted(Status status) {
      return commitSent
          && status.getCode() != Status.Code.ABORTED
          && !String.valueOf(status.getDescription()).startsWith(NOTHING_DONE)
          && tracer.of(status) instanceof Outcome.Unknown<?>;
    }
  }

  // ---- for operators

  /// The transactions that are not finished, and those that operators have ended lately.
  ///
  /// @throws EtcdException if no node answers
  public TransactionReport report() {
    return admin.report();
  }

  /// Aborts a transaction unless it is committed.
  ///
  /// @param reason the operator's name and reason
  /// @return the decision: undecided, committed, aborted or forgotten
  /// @throws EtcdException if it is refused, or no node answers
  public String resolve(TransactionName transaction, String reason) {
    return admin.resolve(transaction, reason, Decision.UNDECIDED);
  }

  /// Ends a transaction by [Protocol#TWO_PHASE] whose coordinator has lost the outcome. If the
  /// coordinator is still a member of the cluster, the endpoint must be its own.
  ///
  /// @param commit whether it is to be committed, or else aborted
  /// @param reason the operator's name and reason
  /// @return the decision: undecided, committed, aborted or forgotten
  /// @throws EtcdException if it is refused, or no node answers
  public String decide(TransactionName transaction, boolean commit, String reason) {
    return admin.resolve(transaction, reason, commit ? Decision.COMMITTED : Decision.ABORTED);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
