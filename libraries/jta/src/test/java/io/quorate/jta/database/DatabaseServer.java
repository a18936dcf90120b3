package io.quorate.jta.database;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/// A database server on a free port of this machine, with its data in a temporary directory. Syncs
/// are on, so what it has acknowledged survives [#kill].
public abstract sealed class DatabaseServer implements AutoCloseable
    permits MariaDbServer, PgBouncer, PostgresServer {
  private static final int LAST_LINES = 15;
  private static final int MILLIS_PER_TICK = 10;

  private final Path folder;
  private final int port = LocalCluster.freePorts(1).getFirst();
  private @Nullable Process process;

  DatabaseServer() {
    try {
      folder =
          Files.createTempDirectory(
              "quorate-database",
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // A test run that is interrupted leaves no server behind.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /// The command that runs the server in the foreground.
  abstract List<String> command();

  /// The JDBC URL for connections to a port, which may be that of a [TcpProxy].
  public abstract String url(int through);

  /// The prepared transactions, as the server names them.
  public abstract List<String> prepared();

  /// Ends all sessions but the one that does this. The server goes on.
  public abstract void endSessions();

  public final XADataSource dataSource() {
    return dataSource(port);
  }

  public final XADataSource dataSource(int through) {
    return dataSource(url(through));
  }

  /// A source of connections to the server that a URL names.
  public static XADataSource dataSource(String url) {
    try {
      if (url.startsWith("jdbc:mariadb:")) {
        return new MariaDbDataSource(url);
      }
      PGXADataSource source = new PGXADataSource();
      source.setUrl(url);
      return source;
    } catch (SQLException e) {
      throw new IllegalArgumentException(e);
    }
  }

  public final int port() {
    return port;
  }

  /// The directory of this server. It is deleted when the server is closed.
  final Path folder() {
    return folder;
  }

  /// Starts the server with the data that it has, and waits until it answers.
  public final void start() {
    try {
      process = Child.of(command()).in(folder).appendLog(log()).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var _ =
        LocalCluster.await(
            this + " to answer",
            () -> {
              requireAlive();
              return answers() ? Optional.of(true) : Optional.empty();
            });
  }

  private boolean answers() {
    try {
      execute("select 1");
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }

  public final boolean isRunning() {
    return process != null && process.isAlive();
  }

  /// The processor time of the server and all its sessions, ended ones included, on Linux.
  public final Duration processorTime() {
    ProcessHandle server = Optional.ofNullable(process).orElseThrow().toHandle();
    long ticks =
        Stream.concat(Stream.of(server), server.children())
            .mapToLong(each -> ticks(each.pid()))
            .sum();
    return Duration.ofMillis(ticks * MILLIS_PER_TICK);
  }

  /// Of a process and its ended children: the four times in `/proc/PID/stat`, which begin with the
  /// twelfth field after the name.
  private static long ticks(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return Arrays.stream(stat.substring(stat.lastIndexOf(')') + 2).split(" "))
          .skip(11)
          .limit(4)
          .mapToLong(Long::parseLong)
          .sum();
    } catch (IOException e) {
      return 0; // it has ended just now
    }
  }

  private void requireAlive() {
    if (!isRunning()) {
      throw new IllegalStateException(this + " has ended:\n" + lastLogLines());
    }
  }

  private Path log() {
    return folder.resolve("log");
  }

  private String lastLogLines() {
    try {
      List<String> lines = Files.readAllLines(log());
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Kills the server with all its processes, as a power failure would. [#start] starts it again.
  public final void kill() {
    if (process != null && process.isAlive()) {
      // A stopped server starts no further process meanwhile.
      run("kill", "-STOP", Long.toString(process.pid()));
      List<ProcessHandle> processes = new ArrayList<>(process.descendants().toList());
      processes.add(process.toHandle());
      processes.forEach(ProcessHandle::destroyForcibly);
      processes.forEach(each -> each.onExit().join());
    }
  }

  /// Executes one statement in a session of its own.
  ///
  /// @return the first column of the result, empty if there is none
  public final List<String> execute(String sql) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      List<String> values = new ArrayList<>();
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
      return values;
    } catch (SQLException e) {
      throw new IllegalStateException(this + " refuses " + sql + ": " + e.getMessage(), e);
    }
  }

  /// Opens a session of the administrator.
  public final Connection connect() throws SQLException {
    return DriverManager.getConnection(url(port));
  }

  /// Kills the server and deletes its data.
  @Override
  public final void close() {
    kill();
    if (Files.exists(folder)) {
      LocalCluster.delete(folder);
    }
  }

  /// Runs a program until it ends.
  ///
  /// @throws IllegalStateException with its output, if it fails
  static void run(String... command) {
    try {
      Child.of(command).runChecked();
    } catch (IOException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + " at port " + port;
  }
}
