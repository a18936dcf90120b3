package io.quorate.jta;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static java.sql.Connection.TRANSACTION_SERIALIZABLE;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Draws the calls that an application makes while it has borrowed a connection.
final class JdbcCalls {
  enum Target {
    POSTGRES,
    POOLER,
    MARIADB
  }

  /// What the calls of one borrower share.
  record Borrower(Connection connection, Deque<Savepoint> savepoints) {}

  @FunctionalInterface
  interface Action {
    @Nullable Object on(Borrower borrower) throws SQLException;
  }

  record Call(String name, Action action) {
    /// The result, or the state of the exception.
    String outcome(Borrower borrower) {
      try {
        return name + " = " + action.on(borrower);
      } catch (SQLException e) {
        return name + " fails with " + e.getSQLState();
      }
    }
  }

  @FunctionalInterface
  private interface Change {
    void of(Connection connection) throws SQLException;
  }

  private static final int CALLS_MAX = 9;
  private static final int IDS = 12;

  private final Target target;
  private final Random random;
  private int applications;

  JdbcCalls(Target target, Random random) {
    this.target = target;
    this.random = random;
  }

  /// Leaves out the two things that the manual excepts. The isolation level comes before the first
  /// statement at MariaDB. Behind a pooler it is the last choice, and only transactions have
  /// settings.
  List<Call> draw(boolean isTransaction) {
    List<Call> calls = new ArrayList<>();
    boolean maySet = isTransaction || target != Target.POOLER;
    boolean mayChoose = maySet;
    for (int left = random.nextInt(CALLS_MAX); left > 0; left--) {
      int kind = random.nextInt(10);
      if (kind < 2 && mayChoose) {
        calls.addAll(choices());
        mayChoose = target != Target.POOLER;
      } else if (kind < 5 && maySet) {
        calls.add(setting());
      } else if (kind == 5) {
        calls.add(lookUp());
      } else {
        calls.add(kind == 6 && isTransaction ? savepoint() : statement(isTransaction));
        mayChoose &= target != Target.MARIADB;
      }
    }
    return calls;
  }

  @SafeVarargs
  private <T> T oneOf(T... values) {
    return values[random.nextInt(values.length)];
  }

  private static Call change(String name, Change change) {
    return new Call(
        name,
        borrower -> {
          change.of(borrower.connection);
          return "done";
        });
  }

  private List<Call> choices() {
    boolean isReadOnly = random.nextInt(4) == 0;
    int level =
        oneOf(TRANSACTION_READ_COMMITTED, TRANSACTION_REPEATABLE_READ, TRANSACTION_SERIALIZABLE);
    List<Call> both =
        Arrays.asList(
            change("setReadOnly " + isReadOnly, each -> each.setReadOnly(isReadOnly)),
            change(
                "setTransactionIsolation " + level,
                each -> {
                  if (each.getTransactionIsolation() != level) {
                    each.setTransactionIsolation(level);
                  }
                }));
    Collections.shuffle(both, random);
    return both;
  }

  private Call setting() {
    String schema = oneOf("s0", "s1", "s0", "s1", "it's \\ \"odd\"");
    String name = "client" + random.nextInt(3);
    // The driver skips a name that it has, even in a failed transaction. Behind a pooler, the
    // failure has taken the name back.
    String application = target == Target.POOLER ? "client" + applications++ : name;
    return oneOf(
        change("setSchema " + schema, each -> each.setSchema(schema)),
        change("setSchema " + schema, each -> each.setSchema(schema)),
        change("setSchema null", each -> each.setSchema(null)),
        change("setCatalog " + schema, each -> each.setCatalog(schema)),
        change("setHoldability", each -> each.setHoldability(ResultSet.HOLD_CURSORS_OVER_COMMIT)),
        change("setNetworkTimeout", each -> each.setNetworkTimeout(Runnable::run, 77_000)),
        change(
            "setClientInfo " + application,
            each -> each.setClientInfo("ApplicationName", application)),
        change("getTypeMap().put", each -> each.getTypeMap().put(name, String.class)),
        change("setTypeMap", each -> each.setTypeMap(new HashMap<>(Map.of(name, Long.class)))));
  }

  private Call lookUp() {
    return oneOf(
        new Call("getSchema", borrower -> borrower.connection.getSchema()),
        new Call("isValid", borrower -> borrower.connection.isValid(30)),
        new Call(
            "version", borrower -> borrower.connection.getMetaData().getDatabaseMajorVersion()),
        new Call(
            "prepareStatement",
            borrower -> borrower.connection.prepareStatement("select 1").isClosed()),
        new Call(
            "getColumns",
            borrower -> {
              Connection connection = borrower.connection;
              return rows(connection
                      .getMetaData()
                      .getColumns(connection.getCatalog(), connection.getSchema(), "t", null))
                  .size();
            }));
  }

  private Call savepoint() {
    return oneOf(
        new Call(
            "setSavepoint",
            borrower -> borrower.savepoints.add(borrower.connection.setSavepoint())),
        new Call(
            "setSavepoint",
            borrower -> borrower.savepoints.add(borrower.connection.setSavepoint())),
        new Call(
            "rollback to savepoint",
            borrower -> {
              if (!borrower.savepoints.isEmpty()) {
                borrower.connection.rollback(borrower.savepoints.getLast());
              }
              return borrower.savepoints.size();
            }),
        new Call(
            "releaseSavepoint",
            borrower -> {
              if (!borrower.savepoints.isEmpty()) {
                borrower.connection.releaseSavepoint(borrower.savepoints.removeLast());
              }
              return borrower.savepoints.size();
            }));
  }

  private Call statement(boolean isTransaction) {
    String role = target == Target.MARIADB ? "current_role()" : "current_user";
    String insert = "insert into t values (%d, " + role + ")";
    int id = random.nextInt(IDS);
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> sql(insert.formatted(id));
      case 3 ->
          new Call(
              "batch from " + id,
              borrower -> {
                PreparedStatement batch =
                    borrower.connection.prepareStatement(insert.replace("%d", "?"));
                for (int each : List.of(id + IDS, id + IDS + 1)) {
                  batch.setInt(1, each);
                  batch.addBatch();
                }
                return Arrays.toString(batch.executeBatch());
              });
      case 4 -> sql("delete from t where id = " + id);
      case 5 -> sql(oneOf("select nothing from t", "select * from t order by id"));
      case 6, 7 -> sql(sessionStatement(isTransaction));
      default -> state();
    };
  }

  private String sessionStatement(boolean isTransaction) {
    return switch (target) {
      case POSTGRES ->
          oneOf(
              "set local role tenant", "set role tenant", "set search_path = s1, s0", "reset role");
      case POOLER ->
          isTransaction ? oneOf("set local role tenant", "set local search_path = s1") : "select 1";
      case MARIADB -> oneOf("set role tenant", "use s1");
    };
  }

  private static Call sql(String text) {
    return new Call(
        text,
        borrower -> {
          Statement statement = borrower.connection.createStatement();
          return statement.execute(text)
              ? rows(statement.getResultSet())
              : statement.getUpdateCount();
        });
  }

  /// All settings, as the driver and the database see them.
  Call state() {
    Call ofDatabase =
        sql(
            target == Target.MARIADB
                ? "select database(), current_role(), @@tx_isolation, @@tx_read_only"
                : "select current_user, current_setting('search_path'), current_setting('application_name'),"
                    + " current_setting('transaction_isolation'), current_setting('transaction_read_only')");
    return new Call(
        "state",
        borrower -> {
          Connection each = borrower.connection;
          return Arrays.asList(
              ofDatabase.action.on(borrower),
              each.getAutoCommit(),
              each.isReadOnly(),
              each.getTransactionIsolation(),
              each.getHoldability(),
              each.getCatalog(),
              each.getSchema(),
              each.getNetworkTimeout(),
              each.getTypeMap(),
              each.getClientInfo());
        });
  }

  static List<String> rows(ResultSet result) throws SQLException {
    List<String> rows = new ArrayList<>();
    while (result.next()) {
      StringJoiner row = new StringJoiner(" ");
      for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
        row.add(result.getString(column));
      }
      rows.add(row.toString());
    }
    return rows;
  }
}
