package io.quorate.jta.database;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.Resource;
import io.quorate.jta.xa.XaCalls;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// A branch on a connection of the pool. It keeps the connection until it has ended. If a call
/// fails, nobody knows in which state the session is, so its connection is closed.
///
/// The branch begins in the database with its first statement, so that the application can choose
/// the isolation level before.
final class DatabaseBranch implements Branch {
  private enum Phase {
    NEW,
    WORKING,
    PREPARING,
    PREPARED,
    ENDED,
    CLOSED
  }

  private final Database database;
  private final Session session;
  private final BranchId id;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.NEW);
  private volatile boolean hasWritten;
  private volatile boolean hasOnlyRead = true;

  DatabaseBranch(Database database, Session session, BranchId id) {
    this.database = database;
    this.session = session;
    this.id = id;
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
    return is(Phase.NEW) || is(Phase.WORKING);
  }

  boolean isBehindPooler() {
    return database.branches().isBehindPooler(session);
  }

  boolean hasBegun() {
    return !is(Phase.NEW);
  }

  private boolean is(Phase expected) {
    return phase.get() == expected;
  }

  /// Changes the phase, unless a timeout has closed the branch meanwhile.
  private void enter(Phase next) {
    phase.updateAndGet(present -> present == Phase.CLOSED ? present : next);
  }

  /// The application is about to use the database. If the branch cannot begin, its work must not be
  /// committed statement by statement.
  void begin() throws SQLException {
    if (phase.compareAndSet(Phase.NEW, Phase.WORKING)) {
      try {
        database.branches().begin(session, id);
      } catch (SQLException | RuntimeException e) {
        close();
        throw e;
      }
    } else if (!is(Phase.WORKING)) {
      throw new SQLException("the transaction has ended", "08003");
    }
  }

  /// The application is about to execute this; any text that is no statement stands for unknown
  /// work.
  void note(String statement) {
    hasWritten = hasWritten || Sql.writes(statement);
    hasOnlyRead = hasOnlyRead && !hasWritten && database.branches().onlyReads(statement);
  }

  @Override
  public boolean hasWritten() {
    return database.branches().detectsWrites() ? hasWritten : !hasOnlyRead;
  }

  @Override
  public boolean hasOnlyRead() {
    return hasOnlyRead;
  }

  @Override
  public Optional<String> end() throws SQLException {
    if (phase.compareAndSet(Phase.NEW, Phase.ENDED)) {
      return Optional.empty();
    }
    beginToEnd();
    return database.branches().end(session, id, hasOnlyRead);
  }

  private void beginToEnd() throws SQLException {
    if (is(Phase.CLOSED)) {
      throw new SQLException("branch %s has lost its connection".formatted(id), "08003");
    }
    session.limitAnswers(database.pool().options().answerTimeout());
  }

  @Override
  public void prepare() throws SQLException {
    enter(Phase.PREPARING);
    enter(database.branches().prepare(session, id) ? Phase.PREPARED : Phase.ENDED);
  }

  @Override
  public String endAndPrepare() throws SQLException {
    beginToEnd();
    enter(Phase.PREPARING);
    Optional<String> evidence = database.branches().endAndPrepare(session, id);
    enter(evidence.isPresent() ? Phase.PREPARED : Phase.ENDED);
    return evidence.orElse(XaCalls.NO_EVIDENCE);
  }

  @Override
  public void commitOnePhase() throws SQLException {
    if (!is(Phase.ENDED)) {
      enter(Phase.PREPARING);
      database.branches().commitOnePhase(session, id);
      enter(Phase.ENDED);
    }
  }

  @Override
  public void commit() throws SQLException {
    if (!is(Phase.ENDED)) {
      database.branches().commit(session, id);
      enter(Phase.ENDED);
    }
  }

  @Override
  public void rollback() throws SQLException {
    switch (phase.get()) {
      case WORKING -> {
        beginToEnd();
        database.branches().rollbackWork(session, id);
      }
      case PREPARED -> database.branches().rollback(session, id);
      case PREPARING -> throw new SQLException("branch %s may be prepared".formatted(id));
      case NEW, ENDED, CLOSED -> {}
    }
    enter(Phase.ENDED);
  }

  @Override
  public void close() {
    Phase last = phase.getAndSet(Phase.CLOSED);
    if (last == Phase.ENDED) {
      database.pool().release(session);
    } else if (last != Phase.CLOSED) {
      database.pool().discard(session);
    }
  }
}
