package io.quorate.jta.database;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An application's view of a statement. It ends with the view of its connection, because the
/// connection itself goes on to serve others.
final class StatementHandle implements InvocationHandler {
  private final ConnectionHandle connection;
  private final Statement statement;

  /// The text of a prepared statement.
  private final String prepared;

  /// Whether its results can change rows.
  private final boolean isUpdatable;

  private StatementHandle(
      ConnectionHandle connection, Statement statement, @Nullable Object[] arguments) {
    this.connection = connection;
    this.statement = statement;
    this.prepared = text(arguments, ConnectionHandle.ANY_WORK);
    this.isUpdatable = Arrays.asList(arguments).contains(ResultSet.CONCUR_UPDATABLE);
  }

  /// @param arguments with which the connection has made the statement
  static Object of(
      ConnectionHandle connection,
      Statement statement,
      Class<?> type,
      @Nullable Object[] arguments) {
    connection.session().opened(statement, connection);
    return Proxy.newProxyInstance(
        StatementHandle.class.getClassLoader(),
        new Class<?>[] {type},
        new StatementHandle(connection, statement, arguments));
  }

  private static String text(@Nullable Object[] arguments, String otherwise) {
    return arguments.length > 0 && arguments[0] instanceof String text ? text : otherwise;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // views have no other identity
  public @Nullable Object invoke(
      Object view, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
    @Nullable Object[] given = arguments == null ? new Object[0] : arguments;
    return switch (method.getName()) {
      case "close" -> {
        if (connection.isOpen()) {
          connection.session().close(statement);
        }
        yield null;
      }
      case "isClosed" -> !connection.isOpen() || statement.isClosed();
      case "getConnection" -> connection.proxy();
      case "equals" -> view == given[0];
      case "hashCode" -> System.identityHashCode(view);
      case "toString" -> statement.toString();
      default -> call(view, method, given);
    };
  }

  private @Nullable Object call(Object view, Method method, @Nullable Object[] arguments)
      throws Throwable {
    if (!connection.isOpen()) {
      throw new SQLException("the connection of this statement is closed", "08003");
    }
    String name = method.getName();
    if (name.startsWith("execute") || name.equals("addBatch")) {
      String text = text(arguments, prepared);
      connection.beforeWork(isUpdatable ? ConnectionHandle.ANY_WORK : text);
      connection.session().settings().beforeStatement(text);
    } else {
      connection.beforeDatabase();
    }
    return ResultHandle.call(connection, view, statement, method, arguments);
  }
}
