package io.quorate.jta.database;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What an application has changed of a pooled connection, so that the next one does not find it
/// read-only, for example.
final class ChangedSettings {
  private static final Map<String, String> GETTERS =
      Map.of(
          "setReadOnly", "isReadOnly",
          "setTransactionIsolation", "getTransactionIsolation",
          "setHoldability", "getHoldability",
          "setCatalog", "getCatalog",
          "setSchema", "getSchema");

  private final Connection connection;

  /// The first values, by the methods that set them.
  private final Map<Method, @Nullable Object> before = new LinkedHashMap<>();

  ChangedSettings(Connection connection) {
    this.connection = connection;
  }

  /// Called before each method of the connection.
  void note(Method method) throws SQLException {
    String getter = GETTERS.get(method.getName());
    if (getter != null && !before.containsKey(method)) {
      try {
        before.put(method, call(Connection.class.getMethod(getter)));
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  void restore() throws SQLException {
    for (Map.Entry<Method, @Nullable Object> each : before.entrySet()) {
      var unused = call(each.getKey(), each.getValue());
    }
    before.clear();
  }

  private @Nullable Object call(Method method, @Nullable Object... arguments) throws SQLException {
    try {
      return method.invoke(connection, arguments);
    } catch (InvocationTargetException | IllegalAccessException e) {
      throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e);
    }
  }
}
