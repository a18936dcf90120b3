package io.quorate.jta.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings of a fresh connection, and which of them an application may have changed since.
///
/// The fresh values are read when the connection is opened. Reading one before its change would
/// begin the application's transaction, or fail with it.
final class SessionSettings {
  /// These begin with `set`, and leave nothing that [Session#becomeIdle] does not undo.
  private static final Set<String> UNDONE_BY_SESSION =
      Set.of("setAutoCommit", "setNetworkTimeout", "setSavepoint");

  private final Connection connection;
  private final Branches branches;

  /// Without those that the driver does not tell.
  private final Map<Setting, @Nullable Object> fresh = new EnumMap<>(Setting.class);

  private final Set<Setting> changed = EnumSet.noneOf(Setting.class);
  private boolean hasUnknownChange;

  SessionSettings(Connection connection, Branches branches) {
    this.connection = connection;
    this.branches = branches;
  }

  void readFreshValues() throws SQLException {
    for (Setting each : Setting.values()) {
      try {
        fresh.put(each, branches.read(connection, each));
      } catch (SQLFeatureNotSupportedException
          | UnsupportedOperationException
          | AbstractMethodError e) {
        // Drivers report a missing getter in these three ways. Without a fresh value, the
        // connection is closed if an application changes the setting.
      }
    }
  }

  boolean isFresh(Setting setting, @Nullable Object value) {
    return Objects.equals(fresh.get(setting), value);
  }

  /// Has the connection closed instead of reset.
  void giveUp() {
    hasUnknownChange = true;
  }

  /// Called before each method of the connection.
  void beforeCall(String method) {
    Optional<Setting> setting = Setting.changedBy(method);
    if (setting.isPresent()) {
      changed.add(setting.get());
    } else if (method.startsWith("set") && !UNDONE_BY_SESSION.contains(method)) {
      hasUnknownChange = true;
    }
  }

  /// Called before each statement of the application.
  void beforeStatement(String statement) {
    switch (Sql.sessionChange(statement)) {
      case NONE -> {}
      case SCHEMA -> changed.add(Setting.SCHEMA);
      case DATABASE -> changed.addAll(List.of(Setting.CATALOG, Setting.SCHEMA));
      case ROLE -> changed.add(Setting.ROLE);
      case OTHER -> hasUnknownChange = true;
    }
  }

  /// Resets one setting, if it has changed.
  ///
  /// @throws SQLException if it does not have its fresh value afterwards
  void reset(Setting setting) throws SQLException {
    if (!changed.remove(setting)) {
      return;
    }
    if (!fresh.containsKey(setting)) {
      throw cannotReset(setting.name());
    }
    Object value = fresh.get(setting);
    try {
      branches.write(connection, setting, value);
    } catch (SQLFeatureNotSupportedException e) {
      // Then the application's call has failed, too.
    }
    if (!Objects.equals(branches.read(connection, setting), value)) {
      throw cannotReset(setting.name());
    }
  }

  /// @throws SQLException if the connection is not as a fresh one afterwards
  void resetAll() throws SQLException {
    if (hasUnknownChange) {
      throw cannotReset("an unknown setting");
    }
    while (!changed.isEmpty()) {
      reset(changed.iterator().next());
    }
  }

  private static SQLException cannotReset(String what) {
    return new SQLException("cannot reset %s of a connection".formatted(what));
  }
}
