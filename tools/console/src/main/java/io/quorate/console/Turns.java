package io.quorate.console;

import io.quorate.cli.route.Answer;
import io.quorate.cli.route.RefusedException;
import io.quorate.cli.route.Route;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits how many long calculations run at the same time.
///
/// Each has a platform thread. Virtual threads keep their processor until they wait for something,
/// so calculations on them would hold up all other answers.
final class Turns {
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int WAIT_SECONDS = 20;

  private final Semaphore free;

  Turns(int atOnce) {
    this.free = new Semaphore(atOnce, true);
  }

  /// The handler waits for its turn.
  Route.Handler limit(Route.Handler handler) {
    return request -> {
      if (!free.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
        throw new RefusedException(
            TOO_MANY_REQUESTS, "the console still calculates other results: try again later");
      }
      try {
        FutureTask<Answer> calculation = new FutureTask<>(() -> handler.answer(request));
        Thread.ofPlatform().daemon().name("calculation").start(calculation);
        return calculation.get();
      } catch (ExecutionException e) {
        throw unwrapped(e);
      } finally {
        free.release();
      }
    };
  }

  private static RuntimeException unwrapped(ExecutionException e) throws IOException {
    return switch (e.getCause()) {
      case RuntimeException failure -> failure;
      case IOException failure -> throw failure;
      case null, default -> new IllegalStateException(e.getCause());
    };
  }
}
