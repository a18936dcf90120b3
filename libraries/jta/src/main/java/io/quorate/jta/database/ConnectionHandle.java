package io.quorate.jta.database;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An application's view of a pooled connection, until it closes the view.
abstract class ConnectionHandle implements InvocationHandler {
  static final String ANY_WORK = "";

  private final Session session;
  private final Branches kind;
  private volatile boolean isClosed;
  private final Connection proxy;

  ConnectionHandle(Session session, Branches kind) {
    this.kind = kind;
    this.session = session;
    this.proxy =
        (Connection)
            Proxy.newProxyInstance(
                ConnectionHandle.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
  }

  final Connection proxy() {
    return proxy;
  }

  final Session session() {
    return session;
  }

  final Branches kind() {
    return kind;
  }

  final boolean isOpen() {
    return !isClosed && isUsable();
  }

  final void requireOpen() throws SQLException {
    if (!isOpen()) {
      throw new SQLException("the connection is closed", "08003");
    }
  }

  /// Called before the application executes a statement, or gets an object of the driver with which
  /// it could.
  ///
  /// @param statement its text, or [#ANY_WORK]
  abstract void beforeWork(String statement) throws SQLException;

  /// Called before each call of the connection or its metadata that is none of the [LocalCalls].
  void beforeDatabase() throws SQLException {}

  /// Whether the connection still belongs to this view.
  abstract boolean isUsable();

  /// Called once.
  abstract void closed() throws SQLException;

  /// Carries a call out.
  @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
    String name = method.getName();
    session.settings().beforeCall(name);
    // Unwrapping counts as work if it leads to an object of the driver.
    if (!LocalCalls.includeOfConnection(name) && !name.equals("unwrap")) {
      beforeDatabase();
    }
    Object result = ResultHandle.call(this, proxy, session.connection(), method, arguments);
    return result instanceof Statement statement
        ? StatementHandle.of(this, statement, method.getReturnType(), arguments)
        : result;
  }

  static @Nullable Object forward(Object target, Method method, @Nullable Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() == null ? e : e.getCause();
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // two views of a connection are closed separately
  public final @Nullable Object invoke(
      Object view, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
    @Nullable Object[] given = arguments == null ? new Object[0] : arguments;
    switch (method.getName()) {
      case "close" -> {
        close();
        return null;
      }
      case "isClosed" -> {
        return !isOpen();
      }
      case "isValid" -> {
        return isOpen() ? call(method, given) : false;
      }
      case "abort" -> {
        if (isOpen()) {
          var unused = call(method, given);
          session.settings().giveUp(); // the driver's work may come later
          close();
        }
        return null;
      }
      case "setClientInfo" -> {
        try {
          requireOpen();
          return call(method, given);
        } catch (SQLClientInfoException e) {
          throw e;
        } catch (SQLException e) { // which the method does not declare
          throw new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e);
        }
      }
      case "equals" -> {
        return view == given[0];
      }
      case "hashCode" -> {
        return System.identityHashCode(proxy);
      }
      case "toString" -> {
        return "view of " + session.connection();
      }
      default -> {
        requireOpen();
        return call(method, given);
      }
    }
  }

  private void close() throws SQLException {
    if (!isClosed) {
      isClosed = true;
      try {
        if (isUsable()) {
          session.closeStatements(this::equals);
        }
      } finally {
        closed();
      }
    }
  }
}
