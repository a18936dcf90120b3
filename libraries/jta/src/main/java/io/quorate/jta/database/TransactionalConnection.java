package io.quorate.jta.database;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A connection inside a transaction. Closing it does not end the branch.
final class TransactionalConnection extends ConnectionHandle {
  private final DatabaseBranch branch;

  private TransactionalConnection(DatabaseBranch branch) {
    super(branch.session(), branch.kind());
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
  void beforeDatabase() throws SQLException {
    branch.begin();
  }

  /// Savepoints are the application's. Everything else that would end the transaction is refused.
  @Override
  @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "setTransactionIsolation" -> isolate(method, arguments);
      case "getTransactionIsolation" -> branch.isolation();
      case "setReadOnly" -> {
        var unused = branch.allowOtherMode(); // if it is too late, the driver decides
        yield super.call(method, arguments);
      }
      case "setSchema" -> setSchema(method, arguments);
      case "setSavepoint" -> {
        branch.beforeSavepoint();
        yield super.call(method, arguments);
      }
      case "getAutoCommit" -> false;
      case "setAutoCommit" -> Boolean.TRUE.equals(arguments[0]) ? refuse(method) : null;
      case "rollback" -> arguments.length == 0 ? refuse(method) : super.call(method, arguments);
      case "commit", "abort" -> refuse(method);
      default -> super.call(method, arguments);
    };
  }

  /// Some databases would accept another level at any time, and use it only for the next
  /// transaction. Behind a pooler, the driver would set it on whichever backend it is lent, and the
  /// transaction may run on another one.
  private @Nullable Object isolate(Method method, @Nullable Object[] arguments) throws Throwable {
    int level = (Integer) Objects.requireNonNull(arguments[0]);
    if (!branch.allowOtherMode()) {
      if (level != branch.isolation()) {
        throw new SQLException(
            "the isolation level must be set before the first statement of a transaction", "25001");
      }
    } else if (!branch.isBehindPooler()) {
      return super.call(method, arguments);
    } else if (session().connection().getMetaData().supportsTransactionIsolationLevel(level)) {
      branch.beginWith(level);
    } else {
      throw new SQLException("%s is not an isolation level".formatted(level), "22023");
    }
    return null;
  }

  private @Nullable Object setSchema(Method method, @Nullable Object[] arguments) throws Throwable {
    if (!branch.isBehindPooler()) {
      return super.call(method, arguments);
    }
    branch.begin();
    kind().setInBranch(session(), Setting.SCHEMA, arguments[0]);
    return null;
  }

  private static Object refuse(Method method) throws SQLException {
    throw new SQLException(
        "%s is not allowed inside a transaction that a transaction manager ends"
            .formatted(method.getName()),
        "2D000");
  }
}
