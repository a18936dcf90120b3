package io.quorate.jta.database;

import io.quorate.testsupport.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// A MariaDB server with a database `test`.
public final class MariaDbServer extends DatabaseServer {
  private static final Path SERVER = Path.of("/usr/sbin/mariadbd");

  private static final int NO_SUCH_SESSION = 1094;

  private final List<String> settings;

  private MariaDbServer(List<String> settings) {
    this.settings = settings;
  }

  /// Starts a server. Skips the test if none is installed.
  ///
  /// @param settings further settings, such as `innodb_lock_wait_timeout=1`
  public static MariaDbServer open(String... settings) {
    Programs.require(SERVER, "mariadb-server-core");
    MariaDbServer server = new MariaDbServer(List.of(settings));
    server.create();
    server.start();
    return server;
  }

  private void create() {
    run(
        "mariadb-install-db",
        "--no-defaults",
        "--user=" + System.getProperty("user.name"),
        "--datadir=" + data(),
        // Servers that start at the same time delete each other's files in a common directory.
        "--tmpdir=" + folder(),
        "--auth-root-authentication-method=normal",
        "--skip-test-db");
  }

  private Path data() {
    return folder().resolve("data");
  }

  @Override
  List<String> command() {
    List<String> command = new ArrayList<>();
    command.addAll(
        List.of(
            SERVER.toString(),
            "--no-defaults",
            "--user=" + System.getProperty("user.name"),
            "--datadir=" + data(),
            "--tmpdir=" + folder(),
            "--socket=" + folder().resolve("socket"),
            "--port=" + port(),
            "--bind-address=127.0.0.1",
            "--skip-name-resolve",
            "--innodb-buffer-pool-size=32M"));
    settings.forEach(setting -> command.add("--" + setting));
    return command;
  }

  @Override
  public String url(int through) {
    return "jdbc:mariadb://127.0.0.1:%d/test?user=root&createDatabaseIfNotExist=true&sslMode=DISABLED"
        .formatted(through);
  }

  @Override
  public List<String> prepared() {
    List<String> ids = new ArrayList<>();
    try (Connection connection = connect();
        ResultSet rows = connection.createStatement().executeQuery("xa recover format='sql'")) {
      while (rows.next()) {
        ids.add(rows.getString("data"));
      }
      return ids;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void endSessions() {
    execute(
            """
            select id from information_schema.processlist
            where id <> connection_id() and user not in ('system user', 'event_scheduler')
            """)
        .forEach(this::endSession);
  }

  private void endSession(String id) {
    try (Connection connection = connect()) {
      connection.createStatement().execute("kill hard connection " + id);
    } catch (SQLException e) {
      if (e.getErrorCode() != NO_SUCH_SESSION) {
        throw new IllegalStateException(e);
      }
    }
  }
}
