package io.quorate.jta.database;

import io.quorate.jta.commit.Branch;
import io.quorate.jta.commit.BranchId;
import io.quorate.jta.commit.Resource;
import io.quorate.jta.xa.XaCalls;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;

/// A branch on a connection of the pool. It keeps the connection until it has ended. If a call
/// fails, nobody knows in which state the session is, so its connection is closed.
///
/// The branch begins in the database with the first call that is none of the [LocalCalls], so that
/// the application can choose the isolation level before.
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
  private final boolean isSetUp;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.NEW);
  private volatile boolean canWrite;
  private volatile boolean hasWritten;
  private volatile boolean hasOnlyRead = true;

  /// Whether the transaction in the database may have a snapshot, a lock or a change.
  private volatile boolean hasWorked;

  private volatile OptionalInt isolation = OptionalInt.empty();

  /// @param isSetUp see [Branches#setUp]
  DatabaseBranch(Database database, Session session, BranchId id, boolean isSetUp) {
    this.isSetUp = isSetUp;
    this.canWrite = isSetUp;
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

  Branches kind() {
    return database.branches();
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
    if (is(Phase.NEW) && phase.compareAndSet(Phase.NEW, Phase.WORKING)) {
      try {
        canWrite = isSetUp && !kind().refusesEvidence(session.connection());
        database.branches().begin(session, id, canWrite);
        if (isolation.isPresent()) {
          kind().setInBranch(session, Setting.ISOLATION, isolation.getAsInt());
        }
      } catch (SQLException | RuntimeException e) {
        close();
        throw e;
      }
    } else if (!is(Phase.WORKING)) {
      throw new SQLException("the transaction has ended", "08003");
    }
  }

  /// Whether a new isolation level or access mode would hold for this branch. A branch that has
  /// begun without any work is taken back for that.
  boolean allowOtherMode() throws SQLException {
    try {
      if (!hasWorked && is(Phase.WORKING) && kind().takeBack(session, id)) {
        phase.compareAndSet(Phase.WORKING, Phase.NEW);
      }
    } catch (SQLException | RuntimeException e) {
      close();
      throw e;
    }
    return is(Phase.NEW);
  }

  boolean isBehindPooler() {
    return kind().isBehindPooler(session);
  }

  /// Has [#begin] set the isolation level for this branch alone.
  void beginWith(int level) {
    isolation = OptionalInt.of(level);
  }

  /// That of [#beginWith], or else the connection's.
  int isolation() throws SQLException {
    return isolation.isPresent() && is(Phase.NEW)
        ? isolation.getAsInt()
        : session.connection().getTransactionIsolation();
  }

  /// The application is about to set a savepoint.
  void beforeSavepoint() throws SQLException {
    begin();
    hasWorked = true;
    kind().allowSavepoints(session.connection());
  }

  /// The application is about to execute this; any text that is no statement stands for unknown
  /// work.
  void note(String statement) {
    hasWorked = true;
    if (!canWrite) {
      return;
    }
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
    database.requireVerified();
    enter(Phase.PREPARING);
    enter(database.branches().prepare(session, id) ? Phase.PREPARED : Phase.ENDED);
  }

  @Override
  public String endAndPrepare() throws SQLException {
    beginToEnd();
    database.requireVerified();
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
