package io.quorate.archive.write;

import io.quorate.client.Environment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// All that an archiver gets from its process.
///
/// @param environment the only place where the archiver blocks, apart from the store
/// @param threads starts a thread for each task
/// @param log gets sentences for the operator
public record Host(
    Environment environment, InstantSource clock, Executor threads, Consumer<String> log) {

  private static final Duration PACE = Duration.ofMillis(20);

  interface Work<T> {
    void run(T item) throws IOException, InterruptedException;
  }

  /// Works on items in their order, with some threads. The result is complete when all have ended.
  <T> CompletableFuture<Void> forEach(List<T> items, int threadsMax, Work<T> work) {
    Queue<T> left = new ConcurrentLinkedQueue<>(items);
    CompletableFuture<?>[] ends = new CompletableFuture<?>[Math.min(threadsMax, items.size())];
    for (int i = 0; i < ends.length; i++) {
      CompletableFuture<Void> end = new CompletableFuture<>();
      ends[i] = end;
      threads.execute(() -> {
        try {
          for (T item = left.poll(); item != null; item = left.poll()) {
            work.run(item);
          }
          end.complete(null);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
          end.completeExceptionally(e);
        }
      });
    }
    return CompletableFuture.allOf(ends);
  }

  /// Spreads the beginnings of work over some time, because requests for hundreds of keyspaces at
  /// once would delay those of clients.
  ///
  /// @param limit after this time, all may begin
  <T> Work<T> paced(int items, Duration limit, Work<T> work) {
    long step = Math.min(PACE.toNanos(), limit.toNanos() / Math.max(1, items));
    AtomicLong nextTurn = new AtomicLong(environment.nanoTime());
    return item -> {
      long wait = nextTurn.getAndAdd(step) - environment.nanoTime();
      if (wait > 0) {
        environment.sleep(wait);
      }
      work.run(item);
    };
  }

  /// Leaves out the items whose turn comes after a limit.
  <T> Work<T> within(Duration limit, Work<T> work) {
    long end = environment.nanoTime() + limit.toNanos();
    return item -> {
      if (environment.nanoTime() - end < 0) {
        work.run(item);
      }
    };
  }

  /// Waits for work of [#forEach], and throws what it has thrown.
  ///
  /// @return whether it has ended
  boolean await(CompletableFuture<?> work, Duration limit)
      throws IOException, InterruptedException {
    if (!environment.await(work, limit.toNanos())) {
      return false;
    }
    if (work.isCompletedExceptionally()) {
      switch (work.exceptionNow()) {
        case IOException e -> throw e;
        case InterruptedException e -> throw e;
        case RuntimeException e -> throw e;
        case Throwable e -> throw (Error) e;
      }
    }
    return true;
  }

  void await(CompletableFuture<?> work) throws IOException, InterruptedException {
    var _ = await(work, Duration.ofNanos(Long.MAX_VALUE));
  }

  Instant now() {
    return Instant.ofEpochMilli(clock.millis());
  }
}
