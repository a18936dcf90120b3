package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.XADataSource;

/// A bounded pool of connections to one database. Thread-safe.
final class ConnectionPool implements AutoCloseable {
  /// A connection that was idle for longer is tested before it is used.
  private static final Duration TRUSTED = Duration.ofMillis(500);

  private static final int TEST_SECONDS = 5;

  private final String name;
  private final Connector connector;
  private final Branches branches;
  private final PoolOptions options;
  private final Semaphore free;
  private final Deque<Session> idle = new ConcurrentLinkedDeque<>();

  /// Sessions that may still exist in the database, without a client.
  private final Queue<Session> abandoned = new ConcurrentLinkedQueue<>();

  private volatile boolean isClosed;

  ConnectionPool(String name, XADataSource source, Branches branches, PoolOptions options) {
    this.name = name;
    this.branches = branches;
    this.options = options;
    this.free = new Semaphore(options.connections());
    this.connector = new Connector(name, source, options);
  }

  PoolOptions options() {
    return options;
  }

  /// Release or discard the session afterwards.
  Session take() throws SQLException {
    awaitFree();
    try {
      Session session;
      while ((session = idle.pollFirst()) != null) {
        if (isUsable(session)) {
          return session;
        }
        session.abort();
      }
      return connector.connect(branches::describe, options.longestWait());
    } catch (SQLException | RuntimeException e) {
      free.release();
      throw e;
    }
  }

  private void awaitFree() throws SQLException {
    try {
      if (!isClosed && free.tryAcquire(options.longestWait().toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new SQLTransientConnectionException(
        isClosed
            ? "data source %s is closed".formatted(name)
            : "all %d connections of data source %s are in use"
                .formatted(options.connections(), name));
  }

  private static boolean isUsable(Session session) throws SQLException {
    return session.idleNanos() < TRUSTED.toNanos() || session.connection().isValid(TEST_SECONDS);
  }

  /// A new connection that does not belong to the pool, and has no branches. Close it afterwards.
  Session open() throws SQLException {
    return connector.connect(connection -> "", options.answerTimeout());
  }

  /// Ends sessions whose connections are lost, so that their work is rolled back and its locks are
  /// released. The database itself may notice the loss much later.
  void endAbandoned(Connection connection) throws SQLException {
    Session next;
    while ((next = abandoned.peek()) != null) {
      var unused = branches.endSession(connection, next.description());
      abandoned.remove(next);
    }
  }

  void release(Session session) {
    try {
      session.becomeIdle();
    } catch (SQLException e) {
      discard(session);
      return;
    }
    idle.addFirst(session);
    free.release();
    if (isClosed) {
      closeIdle();
    }
  }

  /// For a connection that may be broken, or that has a branch nobody waits for.
  void discard(Session session) {
    session.abort();
    abandoned.add(session);
    free.release();
  }

  @Override
  public void close() {
    isClosed = true;
    closeIdle();
  }

  private void closeIdle() {
    Session session;
    while ((session = idle.pollFirst()) != null) {
      session.close();
    }
  }
}
