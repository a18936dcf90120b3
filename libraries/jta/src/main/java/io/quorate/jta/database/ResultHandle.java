package io.quorate.jta.database;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/// An application's view of a result set, an array, or the metadata of a database. Each of them
/// leads to the driver's connection, on which a `rollback` would end one branch unnoticed.
final class ResultHandle implements InvocationHandler {
  private final ConnectionHandle connection;
  private final Object target;

  /// The view of the statement that has returned this, once it is known.
  private @Nullable Object statement;

  private ResultHandle(ConnectionHandle connection, Object target, @Nullable Object statement) {
    this.connection = connection;
    this.target = target;
    this.statement = statement;
  }

  /// Calls the driver's object behind any view, and returns a view where the result needs one.
  static @Nullable Object call(
      ConnectionHandle connection,
      Object view,
      Object target,
      Method method,
      @Nullable Object[] arguments)
      throws Throwable {
    if (method.getName().equals("unwrap")) {
      if (arguments[0] instanceof Class<?> wanted && wanted.isInstance(view)) {
        return view;
      }
      connection.requireOpen();
      connection.beforeWork(ConnectionHandle.ANY_WORK);
      return ConnectionHandle.forward(target, method, arguments);
    }
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = targetOf(arguments[i]);
    }
    Object result = ConnectionHandle.forward(target, method, arguments);
    if ((result instanceof Blob || result instanceof Clob)
        && connection.kind().readsLargeObjectsLazily()) {
      Class<?> large = result instanceof Blob ? Blob.class : Clob.class;
      return asksForOtherType(arguments, large)
          ? result
          : LargeObjectHandle.of(connection, result, large);
    }
    Class<?> type = typeOfView(result);
    if (result == null || type == null || asksForOtherType(arguments, type)) {
      return result;
    }
    return Proxy.newProxyInstance(
        ResultHandle.class.getClassLoader(),
        new Class<?>[] {type},
        new ResultHandle(connection, result, view instanceof Statement ? view : null));
  }

  private static @Nullable Class<?> typeOfView(@Nullable Object result) {
    if (result instanceof ResultSet) {
      return ResultSet.class;
    } else if (result instanceof Array) {
      return Array.class;
    }
    return result instanceof DatabaseMetaData ? DatabaseMetaData.class : null;
  }

  /// Like `unwrap`, `getObject` can name a class of the driver.
  private static boolean asksForOtherType(@Nullable Object[] arguments, Class<?> type) {
    return arguments.length == 2
        && arguments[1] instanceof Class<?> wanted
        && !wanted.isAssignableFrom(type);
  }

  /// Drivers expect their own arrays as parameters.
  private static @Nullable Object targetOf(@Nullable Object argument) {
    return argument instanceof Proxy
            && Proxy.getInvocationHandler(argument) instanceof ResultHandle handle
        ? handle.target
        : argument;
  }

  /// Values stay readable after the connection is closed, as far as the driver allows that.
  @Override
  public @Nullable Object invoke(
      Object view, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
    switch (method.getName()) {
      case "getConnection" -> {
        return connection.proxy();
      }
      case "getStatement" -> {
        return statement();
      }
      case "insertRow", "updateRow", "deleteRow" -> {
        connection.requireOpen();
        connection.beforeWork(ConnectionHandle.ANY_WORK);
      }
      default -> {
        if (target instanceof DatabaseMetaData) {
          beforeMetadata(method);
        }
      }
    }
    return call(connection, view, target, method, arguments == null ? new Object[0] : arguments);
  }

  private void beforeMetadata(Method method) throws SQLException {
    if (method.getReturnType() == ResultSet.class) {
      connection.requireOpen();
    }
    if (connection.isUsable()
        && method.getDeclaringClass() != Object.class
        && !LocalCalls.includeOfMetadata(method.getName())) {
      connection.beforeDatabase();
    }
  }

  /// Drivers use statements of their own for metadata, arrays and cursors.
  private @Nullable Object statement() throws SQLException {
    if (statement == null) {
      connection.requireOpen();
      Statement own = ((ResultSet) target).getStatement();
      statement =
          own == null ? null : StatementHandle.of(connection, own, Statement.class, new Object[0]);
    }
    return statement;
  }
}
