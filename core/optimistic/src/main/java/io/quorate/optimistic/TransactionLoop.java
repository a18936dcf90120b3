package io.quorate.optimistic;

import io.quorate.bytes.Backoff;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs attempts of a transaction until one is committed, one must not be repeated, or time is up.
///
/// An attempt that has read many keys takes longer than the transactions that change them. After a
/// conflict, the next one therefore reserves what it accesses.
public final class TransactionLoop {
  private static final Backoff BACKOFF =
      Backoff.exponential(Duration.ofMillis(2), Duration.ofMillis(200)).withFullJitter();

  /// After so many conflicts an attempt with few keys gets a reservation, too. Its body may be
  /// slow, and fast transactions would change the keys during each attempt.
  private static final int CONFLICTS_MAX = 4;

  private final Supplier<? extends Store> stores;
  private final Retry.Clock clock;
  private final long end;

  /// @param stores gives the store of each attempt
  /// @param end the time of the clock after which no attempt begins
  public TransactionLoop(Supplier<? extends Store> stores, Retry.Clock clock, long end) {
    this.clock = clock;
    this.stores = stores;
    this.end = end;
  }

  /// @return what the body returned in the attempt that is committed
  /// @throws RequestFailure of the last attempt. An interrupt ends the loop, and stays set
  public <A> A run(Function<Workspace, A> body) throws RequestFailure {
    Optional<Workspace> toReserve = Optional.empty();
    boolean isTooSlow = false;
    int conflicts = 0;
    Retry retry = Retry.until(end, BACKOFF, clock);
    while (true) {
      Workspace attempt = new Workspace(stores.get(), clock, !isTooSlow);
      try {
        if (toReserve.isPresent()) {
          attempt.reserve(toReserve.get());
        }
        return attempt.execute(body);
      } catch (RequestFailure failure) {
        boolean isConflict = failure.kind() == RequestFailure.Kind.CONFLICT;
        if ((!isConflict && failure.kind() != RequestFailure.Kind.UNAVAILABLE)
            || !retry.tryPause()) {
          throw failure;
        }
        isTooSlow |= attempt.hasOutlastedReservation();
        conflicts += isConflict ? 1 : 0;
        toReserve =
            !isTooSlow && isConflict && (attempt.hasReadManyKeys() || conflicts >= CONFLICTS_MAX)
                ? Optional.of(attempt)
                : Optional.empty();
      }
    }
  }

  /// Runs a transaction that also stores its result under a key, unless that key has a value. So it
  /// may be repeated if its outcome is unknown, and this method does that while there is time.
  public Bytes runOnce(String keyspace, Bytes key, Function<Workspace, Bytes> body)
      throws RequestFailure {
    Function<Workspace, Bytes> once =
        attempt ->
            attempt
                .get(keyspace, key)
                .orElseGet(() -> {
                  Bytes result = body.apply(attempt);
                  attempt.put(keyspace, key, result);
                  return result;
                });
    Optional<RequestFailure> unknown = Optional.empty();
    while (true) {
      try {
        return run(once);
      } catch (RequestFailure failure) {
        if (failure.kind() != RequestFailure.Kind.UNKNOWN) {
          throw unknown.orElse(failure); // an earlier attempt may have been committed
        }
        if (!Retry.until(end, backoffAfterUnknown(), clock).tryPause()) {
          throw failure;
        }
        unknown = Optional.of(failure);
      } catch (RuntimeException e) {
        // The body must not make its caller believe that nothing was done.
        RequestFailure failure = unknown.orElseThrow(() -> e);
        failure.exception().addSuppressed(e);
        throw failure;
      }
    }
  }

  /// The longest pause that leaves half of the remaining time for the next attempt.
  private Backoff backoffAfterUnknown() {
    long halfOfRest = Math.max((end - clock.nanoTime()) / 2, BACKOFF.ceilingNanos());
    return Backoff.constant(Duration.ofNanos(Math.min(halfOfRest, BACKOFF.maxNanos())))
        .withFullJitter();
  }
}
