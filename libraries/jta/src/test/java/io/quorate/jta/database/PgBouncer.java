package io.quorate.jta.database;

import io.quorate.testsupport.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// PgBouncer with transaction pooling, in front of a PostgreSQL server.
public final class PgBouncer extends DatabaseServer {
  private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

  private final PostgresServer server;

  private PgBouncer(PostgresServer server) {
    this.server = server;
  }

  public static PgBouncer open(PostgresServer server) throws IOException {
    return open(server, "postgres");
  }

  /// @param user as whom all clients work
  public static PgBouncer open(PostgresServer server, String user) throws IOException {
    Programs.require(PROGRAM, "pgbouncer");
    PgBouncer pooler = new PgBouncer(server);
    Files.writeString(
        pooler.folder().resolve("pgbouncer.ini"),
        """
        [databases]
        postgres = host=127.0.0.1 port=%d user=%s
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        unix_socket_dir =
        auth_type = any
        pool_mode = transaction
        ignore_startup_parameters = extra_float_digits
        """
            .formatted(server.port(), user, pooler.port()));
    pooler.start();
    return pooler;
  }

  @Override
  List<String> command() {
    return isRoot()
        ? List.of(PROGRAM.toString(), "--user=postgres", "pgbouncer.ini")
        : List.of(PROGRAM.toString(), "pgbouncer.ini");
  }

  /// With a version the driver sends its application name at the start, where the pooler sees it.
  @Override
  public String url(int through) {
    return server.url(through) + "&prepareThreshold=0&assumeMinServerVersion=10";
  }

  @Override
  public List<String> prepared() {
    return server.prepared();
  }

  @Override
  public void endSessions() {
    server.endSessions();
  }
}
