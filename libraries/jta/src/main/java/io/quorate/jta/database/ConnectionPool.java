package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.XADataSource;

/// A bounded pool of connections to one database. Thread-safe.
///
/// Agroal 3.2.1 cannot replace it and its handles. It lends a connection with the last borrower's
/// schema, its metadata leads to a connection that bypasses the pool, and it refuses `setReadOnly`
/// in a transaction; `AgroalTest` shows each. It also waits without a limit for a driver that
/// connects, where [Connector] gives up. An application's own Agroal pool takes part through
/// [io.quorate.jta.XaResourceManager#transactionManager].
final class ConnectionPool implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ConnectionPool.class.getName());

  /// Older connections are replaced, so that they follow changes of addresses and credentials.
  private static final Duration LIFETIME = Duration.ofMinutes(30);

  /// Firewalls and databases drop connections that are idle for some minutes.
  private static final Duration KEEP_ALIVE = Duration.ofMinutes(1);

  private final String name;
  private final Connector connector;
  private final ReservedConnection reserved;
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
    this.connector = new Connector(name, source, branches, options);
    this.reserved = new ReservedConnection(connector, options.answerTimeout());
  }

  PoolOptions options() {
    return options;
  }

  /// Release or discard the session afterwards.
  Session take() throws SQLException {
    awaitFree();
    try {
      Session session = idle.pollFirst();
      if (session != null && isUsable(session)) {
        return session;
      }
      return connector.connect(Session.Purpose.APPLICATION, options.longestWait());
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
      throw connector.interrupted(e);
    }
    throw new SQLTransientConnectionException(
        isClosed
            ? "data source %s is closed".formatted(name)
            : "all %d connections of data source %s are in use"
                .formatted(options.connections(), name));
  }

  /// What has ended one idle connection has probably ended all, and each test may take seconds.
  private boolean isUsable(Session session) {
    if (session.isUsable()) {
      return true;
    }
    for (Session next = session; next != null; next = idle.pollLast()) {
      connector.abort(next);
    }
    return false;
  }

  /// Tests the connections that have been idle for long, and closes old ones.
  void maintain() {
    for (Session each : List.copyOf(idle)) {
      if (each.idleNanos() > KEEP_ALIVE.toNanos() && free.tryAcquire()) {
        if (idle.remove(each) && isUsable(each)) {
          release(each);
        } else {
          free.release();
        }
      }
    }
  }

  /// Works on a connection that does not belong to the pool, and has no branches.
  <A> A call(ReservedConnection.Call<A> call) throws SQLException {
    return reserved.call(call);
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
    if (session.isOlderThan(LIFETIME)) {
      connector.inBackground(session::close);
      free.release();
      return;
    }
    try {
      session.becomeIdle();
    } catch (SQLException | RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "closing a connection instead of using it again", e);
      discard(session);
      return;
    }
    idle.addFirst(session);
    free.release();
    if (isClosed) {
      closeIdle();
    }
  }

  /// For a connection that may be broken, or that has a branch nobody waits for. The database is
  /// told to end the session, because a statement that waits for a lock would keep it alive. Behind
  /// a pooler that statement is cancelled, and the pooler ends the session.
  void discard(Session session) {
    abandoned.add(session);
    connector.inBackground(() -> {
      if (branches.isBehindPooler(session)) {
        session.cancelStatements();
      }
      session.abort();
    });
    free.release();
    connector.inBackground(() -> {
      try {
        var unused =
            abandoned.isEmpty()
                || call(own -> {
                  endAbandoned(own.connection());
                  return true;
                });
      } catch (SQLException e) {
        LOG.log(System.Logger.Level.DEBUG, "recovery will end the session", e);
      }
    });
  }

  @Override
  public void close() {
    isClosed = true;
    closeIdle();
    reserved.close();
  }

  private void closeIdle() {
    Session session;
    while ((session = idle.pollFirst()) != null) {
      session.close();
    }
  }
}
