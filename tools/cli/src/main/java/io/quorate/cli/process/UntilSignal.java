package io.quorate.cli.process;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Work that ends in order when the process receives SIGINT or SIGTERM, because others wait for
/// what it holds.
public final class UntilSignal {
  private static final int DONE = 0;
  private static final int FAILED = 1;

  /// Work that others wait for.
  public interface Work {
    /// @return the exit code
    /// @throws InterruptedException after a signal
    int run() throws IOException, InterruptedException;
  }

  private UntilSignal() {}

  /// Runs the work, and interrupts it after a signal. That is no failure. The process lives until
  /// the work has ended.
  public static int run(Work work) throws IOException {
    Thread worker = Thread.currentThread();
    CompletableFuture<Integer> end = new CompletableFuture<>();
    Thread onSignal =
        new Thread(() -> {
          worker.interrupt();
          Runtime.getRuntime().halt(end.join());
        });
    Runtime.getRuntime().addShutdownHook(onSignal);
    int code = FAILED;
    try {
      code = work.run();
    } catch (InterruptedException _) {
      code = DONE;
    } finally {
      end.complete(code);
      removeHook(onSignal);
    }
    return code;
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The process is ending, so the hook runs.
    }
  }
}
