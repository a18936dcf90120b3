package io.quorate.jta;

import io.quorate.client.EtcdException;
import io.quorate.jta.commit.Recovery;
import java.lang.System.Logger.Level;
import java.time.Duration;

/// Runs recovery every few seconds, and when there is something to finish.
final class RecoveryThread implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(RecoveryThread.class.getName());
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Recovery recovery;
  private final Runnable maintenance;
  private final Thread thread;

  /// @param maintenance runs after each round
  RecoveryThread(Recovery recovery, Runnable maintenance) {
    this.maintenance = maintenance;
    this.recovery = recovery;
    this.thread = new Thread(this::run, "quorate-recovery");
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        recovery.awaitWork(INTERVAL);
        runRound();
        maintenance.run();
      }
    } catch (InterruptedException e) {
      // It is closed.
    }
  }

  /// Runs one round on the calling thread. Others may call this only after [#close].
  void runRound() {
    try {
      recovery.run();
    } catch (EtcdException e) {
      LOG.log(Level.WARNING, "cannot read the decision log; {0}: {1}", next(), e.getMessage());
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "cannot finish transactions now; " + next(), e);
    }
  }

  private String next() {
    return thread.isAlive() ? "trying again" : "another instance must finish what is prepared";
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
