package io.quorate.jta.database;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The connection with which recovery works. It stays open, because requests that wait for the
/// locks of a prepared branch may take all other connections that the database allows. Thread-safe.
final class ReservedConnection implements AutoCloseable {
  /// After a failover, the address leads to another server than an old connection does.
  private static final Duration LIFETIME = Duration.ofSeconds(30);

  private final Connector connector;
  private final Duration answerTimeout;
  private final ReentrantLock turn = new ReentrantLock();
  private @Nullable Session session;
  private volatile boolean isClosed;

  @FunctionalInterface
  interface Call<A> {
    A on(Session session) throws SQLException;
  }

  ReservedConnection(Connector connector, Duration answerTimeout) {
    this.connector = connector;
    this.answerTimeout = answerTimeout;
  }

  <A> A call(Call<A> call) throws SQLException {
    awaitTurn();
    try {
      Session used = usable();
      try {
        used.limitAnswers(answerTimeout);
        A result = call.on(used);
        used.becomeIdle();
        return result;
      } catch (SQLException | RuntimeException e) {
        used.distrust();
        throw e;
      }
    } finally {
      turn.unlock();
      if (isClosed) {
        close();
      }
    }
  }

  private void awaitTurn() throws SQLException {
    try {
      if (turn.tryLock(answerTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      throw connector.interrupted(e);
    }
    throw connector.noAnswer();
  }

  /// A connection that works is given up only for one that is open already.
  private Session usable() throws SQLException {
    Session old = session;
    boolean works = old != null && old.isUsable();
    if (old != null && works && !old.isOlderThan(LIFETIME)) {
      return old;
    }
    if (old != null && !works) {
      session = null;
      connector.abort(old);
    }
    try {
      Session opened = connector.connect(Session.Purpose.RECOVERY, answerTimeout);
      session = opened;
      if (old != null && works) {
        old.close();
      }
      return opened;
    } catch (SQLException e) {
      if (old == null || !works) {
        throw e;
      }
      return old;
    }
  }

  /// A call that is under way closes the connection when it ends.
  @Override
  public void close() {
    isClosed = true;
    if (turn.tryLock()) {
      Session last = session;
      session = null;
      turn.unlock();
      if (last != null) {
        last.close();
      }
    }
  }
}
