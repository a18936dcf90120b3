package io.quorate.jta.database;

import io.quorate.testsupport.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A PostgreSQL server that allows prepared transactions.
public final class PostgresServer extends DatabaseServer {
  private static final Path INSTALLED = Path.of("/usr/lib/postgresql");

  /// PostgreSQL refuses to run as root. Debian's package creates this user.
  private static final String USER = "postgres";

  private static final List<String> SETTINGS =
      List.of(
          "max_prepared_transactions=200",
          "max_connections=200",
          "shared_buffers=32MB",
          "listen_addresses=127.0.0.1",
          "unix_socket_directories=");

  private final Path programs;
  private final List<String> settings;

  private PostgresServer(Path programs, List<String> settings) {
    this.programs = programs;
    this.settings = settings;
  }

  /// Starts a server. Skips the test if none is installed.
  ///
  /// @param settings further settings, such as `max_prepared_transactions=0`
  public static PostgresServer open(String... settings) {
    Path programs = programs().orElseThrow(() -> Programs.missing("initdb", "postgresql"));
    List<String> all = new ArrayList<>(SETTINGS);
    all.addAll(List.of(settings));
    PostgresServer server = new PostgresServer(programs, all);
    server.create();
    server.start();
    return server;
  }

  /// Starts a copy of this server.
  ///
  /// @param isStandby whether it replicates from this one
  public PostgresServer copy(boolean isStandby) {
    PostgresServer copy = new PostgresServer(programs, settings);
    if (isRoot()) {
      run("chown", USER, copy.folder().toString());
    }
    List<String> command =
        asUser(
            "pg_basebackup",
            "--no-sync",
            "--checkpoint=fast",
            "--host=127.0.0.1",
            "--port=" + port(),
            "--username=postgres",
            "--pgdata=" + copy.data());
    if (isStandby) {
      command.add("--write-recovery-conf");
    }
    run(command.toArray(String[]::new));
    copy.start();
    return copy;
  }

  private static Optional<Path> programs() {
    if (!Files.isDirectory(INSTALLED)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(INSTALLED)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void create() {
    if (isRoot()) {
      run("chown", USER, folder().toString());
    }
    List<String> command =
        asUser(
            "initdb",
            "--no-sync",
            "--auth=trust",
            "--encoding=UTF8",
            "--locale=C",
            "--username=postgres");
    command.add("--pgdata=" + data());
    run(command.toArray(String[]::new));
  }

  private List<String> asUser(String program, String... arguments) {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--init-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  private Path data() {
    return folder().resolve("data");
  }

  @Override
  List<String> command() {
    List<String> command = asUser("postgres", "-D", data().toString(), "-p", "" + port());
    settings.forEach(setting -> command.addAll(List.of("-c", setting)));
    return command;
  }

  @Override
  public String url(int through) {
    return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(through);
  }

  @Override
  public List<String> prepared() {
    return execute("select gid from pg_prepared_xacts order by prepared");
  }

  @Override
  public void endSessions() {
    execute(
        """
        select pg_terminate_backend(pid, 10000) from pg_stat_activity
        where backend_type = 'client backend' and pid <> pg_backend_pid()
        """);
  }
}
