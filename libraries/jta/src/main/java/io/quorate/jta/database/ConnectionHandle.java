package io.quorate.jta.database;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// An application's view of a pooled connection, until it closes the view.
abstract class ConnectionHandle implements InvocationHandler {
  private final Session session;
  private boolean isClosed;

  ConnectionHandle(Session session) {
    this.session = session;
  }

  final Connection proxy() {
    return (Connection)
        Proxy.newProxyInstance(
            ConnectionHandle.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
  }

  /// Whether the connection still belongs to this view.
  abstract boolean isUsable();

  /// Called once.
  abstract void closed() throws SQLException;

  /// Carries a call out.
  @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
    session.settings().note(method);
    try {
      return method.invoke(session.connection(), arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() == null ? e : e.getCause();
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // two views of a connection are closed separately
  public final @Nullable Object invoke(
      Object proxy, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
    @Nullable Object[] given = arguments == null ? new Object[0] : arguments;
    switch (method.getName()) {
      case "close" -> {
        if (!isClosed) {
          isClosed = true;
          closed();
        }
        return null;
      }
      case "isClosed" -> {
        return isClosed || !isUsable();
      }
      case "equals" -> {
        return proxy == given[0];
      }
      case "hashCode" -> {
        return System.identityHashCode(proxy);
      }
      case "toString" -> {
        return "view of " + session.connection();
      }
      default -> {
        if (isClosed || !isUsable()) {
          throw new SQLException("the connection is closed", "08003");
        }
        return call(method, given);
      }
    }
  }
}
