package io.quorate.jta.database;

import static java.util.Objects.requireNonNull;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// What a pool resets of a connection: all that JDBC can set, except for auto-commit and the
/// network timeout, which the [Session] itself changes.
enum Setting {
  /// Only SQL sets it. It comes first, because it decides what the session may see.
  ROLE,
  READ_ONLY,
  ISOLATION,
  HOLDABILITY,
  CATALOG,
  SCHEMA,
  TYPE_MAP,
  CLIENT_INFO;

  /// The setting that a method of [Connection] may change. Two getters return the driver's own
  /// maps.
  static Optional<Setting> changedBy(String method) {
    return Optional.ofNullable(
        switch (method) {
          case "setReadOnly" -> READ_ONLY;
          case "setTransactionIsolation" -> ISOLATION;
          case "setHoldability" -> HOLDABILITY;
          case "setCatalog" -> CATALOG;
          case "setSchema" -> SCHEMA;
          case "setTypeMap", "getTypeMap" -> TYPE_MAP;
          case "setClientInfo", "getClientInfo" -> CLIENT_INFO;
          default -> null;
        });
  }

  /// A copy of the present value.
  @Nullable Object read(Connection connection) throws SQLException {
    return switch (this) {
      case ROLE -> throw new SQLFeatureNotSupportedException();
      case READ_ONLY -> connection.isReadOnly();
      case ISOLATION -> connection.getTransactionIsolation();
      case HOLDABILITY -> connection.getHoldability();
      case CATALOG -> connection.getCatalog();
      case SCHEMA -> connection.getSchema();
      case TYPE_MAP -> copy(connection.getTypeMap());
      case CLIENT_INFO -> copy(connection.getClientInfo());
    };
  }

  private static Map<?, ?> copy(@Nullable Map<?, ?> map) {
    return map == null ? Map.of() : new HashMap<>(map);
  }

  /// @param value a result of [#read]
  void write(Connection connection, @Nullable Object value) throws SQLException {
    switch (this) {
      case ROLE -> throw new SQLFeatureNotSupportedException();
      case READ_ONLY -> connection.setReadOnly((Boolean) requireNonNull(value));
      case ISOLATION -> connection.setTransactionIsolation((Integer) requireNonNull(value));
      case HOLDABILITY -> connection.setHoldability((Integer) requireNonNull(value));
      case CATALOG -> connection.setCatalog((String) value);
      case SCHEMA -> connection.setSchema((String) value);
      case TYPE_MAP -> {
        Map<String, Class<?>> types = new HashMap<>();
        ((Map<?, ?>) requireNonNull(value))
            .forEach((name, type) -> types.put((String) name, (Class<?>) type));
        connection.setTypeMap(types);
      }
      case CLIENT_INFO -> {
        Properties properties = new Properties();
        properties.putAll((Map<?, ?>) requireNonNull(value));
        connection.getClientInfo().clear(); // some drivers only add to them
        connection.setClientInfo(properties);
      }
    }
  }
}
