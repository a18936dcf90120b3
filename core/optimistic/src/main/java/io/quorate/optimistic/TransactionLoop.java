package io.quorate.optimistic;

import io.quorate.bytes.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs attempts of a transaction until one is committed, one must not be repeated, or time is up.
///
/// An attempt that has read many keys takes longer than the transactions that change them. After a
/// conflict, the next one therefore reserves what it accesses.
public final class TransactionLoop {
  private static final Duration PAUSE_MIN = Duration.ofMillis(2);
  private static final Duration PAUSE_MAX = Duration.ofMillis(200);

  /// After so many conflicts an attempt with few keys gets a reservation, too. Its body may be
  /// slow, and fast transactions would change the keys during each attempt.
  private static final int CONFLICTS_MAX = 4;

  /// The time of this machine, or of a simulation.
  public interface Clock {
    Clock SYSTEM =
        new Clock() {
          @Override
          public long nanoTime() {
            return System.nanoTime();
          }

          @Override
          public void sleepAtMost(long nanos) throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(1 + ThreadLocalRandom.current().nextLong(nanos));
          }
        };

    long nanoTime();

    /// Sleeps for a random time, so that two transactions that conflict do not begin again at once.
    void sleepAtMost(long nanos) throws InterruptedException;
  }

  private final Supplier<? extends Store> stores;
  private final Clock clock;
  private final long end;

  /// @param stores gives the store of each attempt
  /// @param end the time of the clock after which no attempt begins
  public TransactionLoop(Supplier<? extends Store> stores, Clock clock, long end) {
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
    for (long pause = PAUSE_MIN.toNanos(); ; pause = Math.min(2 * pause, PAUSE_MAX.toNanos())) {
      Workspace attempt = new Workspace(stores.get(), clock, !isTooSlow);
      try {
        if (toReserve.isPresent()) {
          attempt.reserve(toReserve.get());
        }
        return attempt.execute(body);
      } catch (RequestFailure failure) {
        boolean isConflict = failure.kind() == RequestFailure.Kind.CONFLICT;
        if ((!isConflict && failure.kind() != RequestFailure.Kind.UNAVAILABLE) || !sleep(pause)) {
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
        long halfOfRest = Math.max((end - clock.nanoTime()) / 2, PAUSE_MIN.toNanos());
        if (!sleep(Math.min(halfOfRest, PAUSE_MAX.toNanos()))) {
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

  /// @return false if no time would be left, or the thread was interrupted
  private boolean sleep(long nanosMax) {
    if (end - clock.nanoTime() <= nanosMax) {
      return false;
    }
    try {
      clock.sleepAtMost(nanosMax);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
