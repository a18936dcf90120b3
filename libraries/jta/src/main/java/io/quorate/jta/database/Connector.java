package io.quorate.jta.database;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.XADataSource;

/// Opens connections to one database, each on another thread. A driver may wait for ever if the
/// database accepts a connection and then does not answer. Thread-safe.
///
/// While many attempts have no answer, only one more begins in each [PoolOptions#answerTimeout]. A
/// fixed limit would not do: if the machine of the database is replaced, those attempts never end.
final class Connector {
  private final String name;
  private final XADataSource source;
  private final Branches branches;
  private final PoolOptions options;

  // Guarded by this.
  private long lastBegunNanos;

  /// The attempts without an answer that have begun since a connection was opened.
  private int unanswered;

  Connector(String name, XADataSource source, Branches branches, PoolOptions options) {
    this.branches = branches;
    this.name = name;
    this.source = source;
    this.options = options;
  }

  Session connect(Session.Purpose purpose, Duration atMost) throws SQLException {
    if (!tryBegin()) {
      throw noAnswer();
    }
    CompletableFuture<Session> opened = new CompletableFuture<>();
    inBackground(() -> open(purpose, opened));
    try {
      return opened.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof SQLException cause
          ? cause
          : new SQLException("the driver has failed", e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      var unused = opened.thenAccept(Session::close);
      throw e instanceof InterruptedException interrupt ? interrupted(interrupt) : noAnswer();
    }
  }

  private void open(Session.Purpose purpose, CompletableFuture<Session> opened) {
    try {
      Session session = Session.open(source, branches, purpose);
      answered(true);
      opened.complete(session);
    } catch (Throwable e) {
      answered(false);
      opened.completeExceptionally(e);
    }
  }

  private synchronized boolean tryBegin() {
    long now = System.nanoTime();
    if (unanswered >= 2 * options.connections()
        && now - lastBegunNanos < options.answerTimeout().toNanos()) {
      return false;
    }
    unanswered++;
    lastBegunNanos = now;
    return true;
  }

  private synchronized void answered(boolean isOpen) {
    unanswered = isOpen ? 0 : Math.max(0, unanswered - 1);
  }

  /// Some drivers open another connection to abort one.
  void abort(Session session) {
    inBackground(session::abort);
  }

  void inBackground(Runnable task) {
    Thread thread = new Thread(task, "quorate-connect-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  SQLException noAnswer() {
    return new SQLTimeoutException("database %s does not answer".formatted(name));
  }

  /// Keeps the thread interrupted.
  SQLException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new SQLException(
        "interrupted while waiting for a connection of data source " + name, cause);
  }
}
