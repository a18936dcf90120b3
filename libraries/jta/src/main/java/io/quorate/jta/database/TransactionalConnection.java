package io.quorate.jta.database;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A connection inside a transaction. Closing it does not end the branch.
final class TransactionalConnection extends ConnectionHandle {
  private static final Map<Object, String> ISOLATION_LEVELS =
      Map.of(
          Connection.TRANSACTION_READ_UNCOMMITTED, "read uncommitted",
          Connection.TRANSACTION_READ_COMMITTED, "read committed",
          Connection.TRANSACTION_REPEATABLE_READ, "repeatable read",
          Connection.TRANSACTION_SERIALIZABLE, "serializable");

  private final DatabaseBranch branch;

  private TransactionalConnection(DatabaseBranch branch) {
    super(branch.session());
    this.branch = branch;
  }

  static Connection of(DatabaseBranch branch) {
    return new TransactionalConnection(branch).proxy();
  }

  @Override
  boolean isUsable() {
    return branch.isWorking();
  }

  @Override
  void closed() {}

  @Override
  void beforeWork(String statement) throws SQLException {
    branch.begin();
    branch.note(statement);
  }

  @Override
  void beforeObjects() throws SQLException {
    branch.begin();
  }

  /// Savepoints are the application's. Everything else that would end the transaction is refused.
  @Override
  @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "setTransactionIsolation" -> {
        if (branch.hasBegun()) {
          yield keepIsolation(arguments[0]);
        }
        yield branch.isBehindPooler()
            ? isolateTransaction(arguments[0])
            : super.call(method, arguments);
      }
      case "getAutoCommit" -> false;
      case "setAutoCommit" -> Boolean.TRUE.equals(arguments[0]) ? refuse(method) : null;
      case "rollback" -> arguments.length == 0 ? refuse(method) : super.call(method, arguments);
      case "commit", "abort" -> refuse(method);
      default -> super.call(method, arguments);
    };
  }

  /// The driver would set the level on whichever backend the pooler lends it, and the transaction
  /// may run on another one.
  private @Nullable Object isolateTransaction(@Nullable Object level) throws SQLException {
    String name = ISOLATION_LEVELS.get(Objects.requireNonNull(level));
    if (name == null) {
      throw new SQLException("%s is not an isolation level".formatted(level), "22023");
    }
    branch.begin();
    Sql.execute(session().connection(), "set transaction isolation level " + name);
    return null;
  }

  /// Some databases would accept another level, and use it only for the next transaction.
  private @Nullable Object keepIsolation(@Nullable Object level) throws SQLException {
    if (!Objects.equals(level, session().connection().getTransactionIsolation())) {
      throw new SQLException(
          "the isolation level must be set before the first statement of a transaction", "25001");
    }
    return null;
  }

  private static Object refuse(Method method) throws SQLException {
    throw new SQLException(
        "%s is not allowed inside a transaction that a transaction manager ends"
            .formatted(method.getName()),
        "2D000");
  }
}
