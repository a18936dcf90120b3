package io.quorate.spring;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.jms.support.JmsUtils;

/// A JMS connection that takes each session from the pool that suits the calling thread. A
/// connection may outlive transactions, so the choice cannot be made when it is created.
final class BrokerConnection implements InvocationHandler {
  interface Login {
    Connection connect(ConnectionFactory pool) throws JMSException;
  }

  private interface Call {
    @Nullable Object on(Connection connection) throws Throwable;
  }

  private final Supplier<ConnectionFactory> currentPool;
  private final Login login;
  private final Map<ConnectionFactory, Connection> borrowed = new LinkedHashMap<>();

  /// They reach a pool's connection only when that is used: a client ID fits just one connection.
  private final Map<String, Call> settings = new LinkedHashMap<>();

  private boolean isClosed;

  private BrokerConnection(Supplier<ConnectionFactory> currentPool, Login login) {
    this.currentPool = currentPool;
    this.login = login;
  }

  static Connection open(Supplier<ConnectionFactory> currentPool, Login login) throws JMSException {
    login.connect(currentPool.get()).close(); // callers expect a failure if the broker is down
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            new BrokerConnection(currentPool, login));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    Call call =
        connection -> {
          try {
            return method.invoke(connection, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return switch (method.getName()) {
      case "equals" ->
          arguments[0] instanceof Proxy other && equals(Proxy.getInvocationHandler(other));
      case "hashCode" -> hashCode();
      case "toString" -> "pooled connection to a broker";
      case "setClientID", "setExceptionListener", "start", "stop" -> {
        set(method.getName(), call);
        yield null;
      }
      case "close" -> {
        markClosed().forEach(JmsUtils::closeConnection);
        yield null;
      }
      default -> call.on(current());
    };
  }

  private synchronized void set(String name, Call setting) throws Throwable {
    requireOpen();
    for (Connection connection : borrowed.values()) {
      setting.on(connection);
    }
    settings.remove(name); // keeps the order of start and stop
    settings.put(name, setting);
  }

  private synchronized Connection current() throws Throwable {
    requireOpen();
    ConnectionFactory pool = currentPool.get();
    Connection connection = borrowed.get(pool);
    if (connection == null) {
      connection = login.connect(pool);
      try {
        for (Call setting : settings.values()) {
          setting.on(connection);
        }
      } catch (Throwable e) {
        JmsUtils.closeConnection(connection);
        throw e;
      }
      borrowed.put(pool, connection);
    }
    return connection;
  }

  /// Returns the connections to close. Closing waits for listeners, so it must not hold the
  /// monitor.
  private synchronized List<Connection> markClosed() {
    isClosed = true;
    return List.copyOf(borrowed.values());
  }

  private void requireOpen() throws JMSException {
    if (isClosed) {
      throw new jakarta.jms.IllegalStateException("the connection is closed");
    }
  }
}
