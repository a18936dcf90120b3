package io.quorate.transaction;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.UnavailableValueException;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Runs transactions for programs that embed a node, and repeats them if they conflict with others.
/// Blocks, so it must not be used on the node's thread; virtual threads will do.
@API(status = STABLE)
public final class Transactions {
  /// An aborted transaction begins again for this long.
  private static final Duration RETRY_MAX = Duration.ofSeconds(15);

  /// A running node answers much sooner; one that was closed never does.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  private static final long PAUSE_MILLIS_MIN = 2;
  private static final long PAUSE_MILLIS_MAX = 200;

  /// Longer ranges are refused: the commit validates each of their keys.
  private static final int RANGE_KEYS_MAX = ReadAgainHandler.RANGE_KEYS_MAX;

  private static final Bytes NO_END = Bytes.wrap(new byte[1]);

  /// An attempt that reads no more keys mostly takes as long as those that it conflicts with, and
  /// begins again without a reservation.
  private static final int FEW_KEYS = 4;

  /// After so many conflicts it gets one all the same. Its body may be slow, and fast transactions
  /// would change the keys during each attempt.
  private static final int CONFLICTS_MAX = 4;

  private final Coordinator coordinator;
  private final Participants keyspaces;

  @API(status = INTERNAL)
  public Transactions(Coordinator coordinator, Participants keyspaces) {
    this.coordinator = coordinator;
    this.keyspaces = keyspaces;
  }

  /// What a transaction does. It may run several times; only the last time takes effect. The values
  /// that it reads may be of different moments. Then it runs again, whatever it returns or throws.
  @FunctionalInterface
  public interface Body<A> {
    A run(Attempt attempt);
  }

  /// Runs a transaction until it is committed, for some seconds. If it has read many keys and one
  /// of them has changed, or has conflicted with others several times, the next attempt reserves
  /// what it accesses ([Coordinator#readAgain]): others that write it wait for three seconds at
  /// most. A body that takes longer can starve.
  ///
  /// If a read fails, the attempt fails, too, even if the body ignores the exception. What the body
  /// throws reaches the caller only if all values that it had read were valid at one moment.
  ///
  /// @return what the body returned the last time
  /// @throws TransactionFailedException if it was not committed, or the outcome is unknown
  public <A> A run(Body<A> body) {
    long begun = System.nanoTime();
    Optional<Transaction> aborted = Optional.empty();
    boolean isTooSlow = false;
    int conflicts = 0;
    for (long pause = PAUSE_MILLIS_MIN; ; pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
      TransactionResult result;
      Attempt attempt = new Attempt();
      try {
        aborted.ifPresent(attempt::readAgain);
        A value = body.run(attempt);
        result = attempt.commit();
        if (result instanceof TransactionResult.Committed) {
          return value;
        }
      } catch (RuntimeException | Error e) {
        if (attempt.commitSent) {
          throw e; // it hides the result, such as a lack of memory
        }
        result = attempt.resultOfReads();
        if (result instanceof TransactionResult.Committed) {
          throw e;
        }
      }
      if (!isWorthRetrying(result) || System.nanoTime() - begun > RETRY_MAX.toNanos()) {
        throw new TransactionFailedException(result);
      }
      isTooSlow |= attempt.hasOutlastedReservation();
      pause(pause);
      boolean isConflict = result instanceof TransactionResult.Aborted(AbortReason.Conflicting _);
      conflicts += isConflict ? 1 : 0;
      aborted =
          !isTooSlow && isConflict && (attempt.keysRead() > FEW_KEYS || conflicts >= CONFLICTS_MAX)
              ? Optional.of(attempt.transaction())
              : Optional.empty();
    }
  }

  private static boolean isWorthRetrying(TransactionResult result) {
    return result instanceof TransactionResult.Aborted(var reason)
        && (reason instanceof AbortReason.Conflicting || reason instanceof AbortReason.Unavailable);
  }

  /// Random, so that two transactions that conflict do not begin again at the same time.
  private static void pause(long maxMillis) {
    try {
      Thread.sleep(Duration.ofMillis(ThreadLocalRandom.current().nextLong(maxMillis) + 1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /// A read was not answered, or its value cannot be read at present; the transaction may begin
  /// again.
  private static final class UnansweredException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient TransactionResult result;

    UnansweredException(AbortReason reason) {
      super(reason.toString());
      this.result = new TransactionResult.Aborted(reason);
    }
  }

  /// One attempt: what it has read, and what it is going to write.
  public final class Attempt {
    private static final class Accesses {
      final List<ReadSetEntry> readSet = new ArrayList<>();
      Optional<NodeId> readIn = Optional.empty();
      final SortedMap<Bytes, Optional<Bytes>> values = new TreeMap<>();
      final NavigableMap<Bytes, Optional<Bytes>> writes = new TreeMap<>();

      /// @param end as for [Attempt#range]
      SortedMap<Bytes, Optional<Bytes>> writesIn(Bytes key, Bytes end) {
        if (end.isEmpty()) {
          return writes.subMap(key, true, key, true);
        }
        if (end.equals(NO_END)) {
          return writes.tailMap(key);
        }
        return writes.subMap(key, end.compareTo(key) > 0 ? end : key);
      }

      TransactionPart part() {
        List<KvOperation.Write> all = new ArrayList<>();
        writes.forEach((key, value) ->
            all.add(
                value.isPresent()
                    ? new Command.Put(key, value.get())
                    : new Command.DeleteRange(key)));
        return new TransactionPart(readSet, all);
      }
    }

    /// What the last attempt had read, as it was when this one began.
    ///
    /// @param readIn the keyspace
    private record Prefetched(
        Optional<NodeId> readIn, Map<KvOperation.Range, KvResponse.Range> responses) {
      static final Prefetched NOTHING = new Prefetched(Optional.empty(), Map.of());
    }

    private final SortedMap<String, Accesses> keyspaceAccesses = new TreeMap<>();
    private final Map<String, Prefetched> prefetched = new HashMap<>();

    /// 0 if there is none.
    private long reservation;

    /// When it had the answer with the reservation.
    private long reservedAt;

    /// Of the first read that has failed. Then there are no others, and no commit.
    private @Nullable RuntimeException failure;

    private boolean commitSent;

    private Attempt() {}

    private void readAgain(Transaction aborted) {
      CompletableFuture<Optional<ReadAgainResult>> answer = new CompletableFuture<>();
      coordinator.readAgain(aborted, () -> false, answer::complete);
      answer
          .completeOnTimeout(Optional.empty(), ANSWER_MAX.toSeconds(), TimeUnit.SECONDS)
          .join()
          .ifPresent(result -> {
            reservation = result.reservation();
            reservedAt = System.nanoTime();
            aborted
                .parts()
                .forEach((keyspace, part) -> {
                  List<KvResponse.Range> ranges = result.ranges().getOrDefault(keyspace, List.of());
                  Map<KvOperation.Range, KvResponse.Range> responses = new HashMap<>();
                  for (int i = 0; i < ranges.size(); i++) {
                    responses.put(ReadAgainHandler.request(part.readSet().get(i)), ranges.get(i));
                  }
                  NodeId readIn = aborted.readIn().get(keyspace);
                  prefetched.put(keyspace, new Prefetched(Optional.ofNullable(readIn), responses));
                });
          });
    }

    /// Then the next one would hold up others in vain.
    private boolean hasOutlastedReservation() {
      return reservation != 0
          && System.nanoTime() - reservedAt > ReadReservations.MAX_DURATION.toNanos();
    }

    private long keysRead() {
      return keyspaceAccesses.values().stream()
          .flatMap(accesses -> accesses.readSet.stream())
          .mapToLong(entry -> Math.max(1, entry.count()))
          .sum();
    }

    private Accesses accesses(String keyspace) {
      return keyspaceAccesses.computeIfAbsent(keyspace, _ -> new Accesses());
    }

    /// The value of a key, as this transaction sees it.
    public Optional<Bytes> get(String keyspace, Bytes key) {
      Accesses accesses = accesses(keyspace);
      if (accesses.writes.containsKey(key)) {
        return accesses.writes.get(key);
      }
      if (!accesses.values.containsKey(key)) {
        KvResponse.Range found =
            read(keyspace, new KvOperation.Range(key, Bytes.EMPTY, RANGE_KEYS_MAX, 0));
        accesses.readSet.add(ReadSetEntry.of(key, found));
        accesses.values.put(key, found.kvs().stream().map(KeyValue::value).findFirst());
      }
      return accesses.values.get(key);
    }

    /// The keys from `key` up to, but without, `end`, and their values, as this transaction sees
    /// them.
    ///
    /// @param end as in etcd: empty for `key` alone, one zero byte for all keys from `key` on
    /// @throws IllegalArgumentException if these are more than a thousand
    public SortedMap<Bytes, Bytes> range(String keyspace, Bytes key, Bytes end) {
      Accesses accesses = accesses(keyspace);
      KvResponse.Range found = read(keyspace, new KvOperation.Range(key, end, RANGE_KEYS_MAX, 0));
      if (found.more()) {
        failure =
            new IllegalArgumentException(
                "a range of %d keys; at most %d are allowed in a transaction"
                    .formatted(found.count(), RANGE_KEYS_MAX));
        throw failure;
      }
      accesses.readSet.add(new ReadSetEntry(key, end, found.revision(), found.count()));
      SortedMap<Bytes, Bytes> values = new TreeMap<>();
      found.kvs().forEach(kv -> values.put(kv.key(), kv.value()));
      for (Map.Entry<Bytes, Optional<Bytes>> each : accesses.writesIn(key, end).entrySet()) {
        each.getValue()
            .ifPresentOrElse(
                value -> values.put(each.getKey(), value), () -> values.remove(each.getKey()));
      }
      return values;
    }

    public void put(String keyspace, Bytes key, Bytes value) {
      accesses(keyspace).writes.put(key, Optional.of(value));
    }

    public void delete(String keyspace, Bytes key) {
      accesses(keyspace).writes.put(key, Optional.empty());
    }

    private KvResponse.Range read(String keyspace, KvOperation.Range request) {
      throwFailure();
      try {
        return find(keyspace, request).inMemory();
      } catch (LostValueException _) {
        failure = failed(new AbortReason.Refused(keyspace, KvError.VALUE_LOST));
      } catch (UnavailableValueException | UncheckedIOException e) {
        failure = unanswered(keyspace, e);
      } catch (RuntimeException e) {
        failure = e;
      }
      throw failure;
    }

    private void throwFailure() {
      if (failure != null) {
        throw failure;
      }
    }

    /// Waits for prepared transactions that are about to change what is read: the present values
    /// would be out of date at the commit.
    private KvResponse.Range find(String keyspace, KvOperation.Range request) {
      Participant participant =
          keyspaces
              .find(keyspace)
              .orElseThrow(
                  () -> failed(new AbortReason.InvalidRequest("there is no keyspace " + keyspace)));
      Prefetched earlier = prefetched.getOrDefault(keyspace, Prefetched.NOTHING);
      KvResponse.Range known = earlier.responses.get(request);
      NodeId readIn = known == null ? participant.id() : earlier.readIn.orElseGet(participant::id);
      Accesses accesses = accesses(keyspace);
      if (accesses.readIn.isPresent() && !accesses.readIn.get().equals(readIn)) {
        throw new UnansweredException(AbortReason.Unavailable.recreated(keyspace));
      }
      accesses.readIn = Optional.of(readIn);
      if (known != null) {
        return known;
      }
      CompletableFuture<Outcome<RangeResult>> answer = new CompletableFuture<>();
      participant.<RangeResult>read(request, store -> store.range(request), answer::complete);
      return switch (answer
          .completeOnTimeout(
              new Outcome.Refused<>(Outcome.Reason.STOPPED),
              ANSWER_MAX.toSeconds(),
              TimeUnit.SECONDS)
          .join()) {
        case Outcome.Done(KvResponse.Range found, _) -> found;
        case Outcome.Done(KvError error, _) ->
            throw failed(new AbortReason.Refused(keyspace, error));
        case Outcome.Refused(var reason) -> throw unanswered(keyspace, reason);
        case Outcome.Unknown(var reason) -> throw unanswered(keyspace, reason);
      };
    }

    private static TransactionFailedException failed(AbortReason reason) {
      return new TransactionFailedException(new TransactionResult.Aborted(reason));
    }

    private static UnansweredException unanswered(String keyspace, Object why) {
      return new UnansweredException(
          new AbortReason.Unavailable("keyspace %s: %s".formatted(keyspace, why)));
    }

    private Transaction transaction() {
      return transaction(Accesses::part);
    }

    private Transaction transaction(Function<Accesses, TransactionPart> part) {
      SortedMap<String, TransactionPart> parts = new TreeMap<>();
      SortedMap<String, NodeId> readIn = new TreeMap<>();
      keyspaceAccesses.forEach((keyspace, accesses) -> {
        parts.put(keyspace, part.apply(accesses));
        accesses.readIn.ifPresent(id -> readIn.put(keyspace, id));
      });
      return new Transaction(
          parts,
          readIn,
          new TreeMap<>(), // this process would not live on if the keyspaces were restored
          Transaction.AnswerWhen.DECIDED);
    }

    private TransactionResult commit() {
      throwFailure();
      Transaction transaction = transaction();
      commitSent = true;
      return commit(transaction);
    }

    /// After an exception: whether all that was read was valid at one moment, as the result of a
    /// transaction that has only read.
    private TransactionResult resultOfReads() {
      if (failure instanceof UnansweredException unanswered) {
        return unanswered.result;
      }
      throwFailure();
      return commit(transaction(accesses -> new TransactionPart(accesses.readSet, List.of())));
    }

    private TransactionResult commit(Transaction transaction) {
      CompletableFuture<TransactionResult> result = new CompletableFuture<>();
      coordinator.commitReserved(transaction, reservation, result::complete);
      boolean writes =
          transaction.parts().values().stream().anyMatch(part -> !part.writes().isEmpty());
      return result
          .completeOnTimeout(
              writes
                  ? new TransactionResult.Unknown(Optional.empty())
                  : new TransactionResult.Aborted(
                      new AbortReason.Unavailable("this node does not answer")),
              ANSWER_MAX.toSeconds(),
              TimeUnit.SECONDS)
          .join();
    }
  }
}
