package io.quorate.jta.database;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.Resource;
import java.sql.SQLException;
import java.util.Optional;

/// A branch on a connection of the pool. It keeps the connection until it has ended.
///
/// If a call fails, nobody knows in which state the session is, so its connection is closed.
final class DatabaseBranch implements Branch {
  private enum Phase {
    WORKING,
    PREPARING,
    PREPARED,
    ENDED,
    CLOSED
  }

  private final Database database;
  private final Session session;
  private final BranchId id;
  private volatile Phase phase = Phase.WORKING;
  private volatile boolean hasWritten;

  DatabaseBranch(Database database, Session session, BranchId id) {
    this.database = database;
    this.session = session;
    this.id = id;
    this.hasWritten = database.branches().alwaysWrites();
  }

  @Override
  public BranchId id() {
    return id;
  }

  @Override
  public Resource resource() {
    return database;
  }

  Session session() {
    return session;
  }

  boolean isWorking() {
    return phase == Phase.WORKING;
  }

  /// The application is about to execute this.
  void note(String statement) {
    hasWritten = hasWritten || Sql.writes(statement);
  }

  @Override
  public boolean hasWritten() {
    return hasWritten;
  }

  @Override
  public Optional<String> end() throws SQLException {
    session.limitAnswers(database.pool().options().answerTimeout());
    return database.branches().end(session, id);
  }

  @Override
  public void prepare() throws SQLException {
    phase = Phase.PREPARING;
    database.branches().prepare(session, id);
    phase = Phase.PREPARED;
  }

  @Override
  public String endAndPrepare() throws SQLException {
    session.limitAnswers(database.pool().options().answerTimeout());
    phase = Phase.PREPARING;
    String evidence = database.branches().endAndPrepare(session, id);
    phase = Phase.PREPARED;
    return evidence;
  }

  @Override
  public void commitOnePhase() throws SQLException {
    phase = Phase.PREPARING;
    database.branches().commitOnePhase(session, id);
    phase = Phase.ENDED;
  }

  @Override
  public void commit() throws SQLException {
    database.branches().commit(session.connection(), id);
    phase = Phase.ENDED;
  }

  @Override
  public void rollback() throws SQLException {
    switch (phase) {
      case WORKING -> database.branches().rollbackWork(session, id);
      case PREPARED -> database.branches().rollback(session.connection(), id);
      case PREPARING -> throw new SQLException("branch %s may be prepared".formatted(id));
      case ENDED, CLOSED -> {
        return;
      }
    }
    phase = Phase.ENDED;
  }

  @Override
  public synchronized void close() {
    if (phase == Phase.ENDED) {
      database.pool().release(session);
    } else if (phase != Phase.CLOSED) {
      database.pool().discard(session);
    }
    phase = Phase.CLOSED;
  }
}
