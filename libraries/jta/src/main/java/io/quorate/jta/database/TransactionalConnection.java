package io.quorate.jta.database;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// A connection inside a transaction. Closing it does not end the branch.
final class TransactionalConnection extends ConnectionHandle {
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

  /// Savepoints are the application's. Everything else that would end the transaction is refused.
  @Override
  @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "prepareStatement" -> {
        branch.note(String.valueOf(arguments[0]));
        yield super.call(method, arguments);
      }
      case "getAutoCommit" -> false;
      case "setAutoCommit" -> Boolean.TRUE.equals(arguments[0]) ? refuse(method) : null;
      case "rollback" -> arguments.length == 0 ? refuse(method) : super.call(method, arguments);
      case "commit", "abort" -> refuse(method);
      default -> super.call(method, arguments);
    };
  }

  private static Object refuse(Method method) throws SQLException {
    throw new SQLException(
        "%s is not allowed inside a transaction that a transaction manager ends"
            .formatted(method.getName()),
        "2D000");
  }
}
