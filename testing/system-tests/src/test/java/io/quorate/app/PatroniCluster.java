package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Programs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two PostgreSQL servers under Patroni on free loopback ports. Replication is synchronous, so that
/// no acknowledged write may be lost.
final class PatroniCluster implements AutoCloseable {
  private static final Path PATRONI = Path.of("/usr/bin/patroni");
  private static final Path POSTGRESQL = Path.of("/usr/lib/postgresql");

  /// PostgreSQL refuses to run as root.
  private static final String USER = "postgres";

  /// Each query starts a process. Without pauses they would keep a processor busy.
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// A server claims the right to create the databases. If the answer comes too late, neither
  /// server ever creates them.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(25);

  private final Path folder;
  private final String etcdHosts;
  private final List<Database> databases = new ArrayList<>();
  private final List<String> acknowledged = new ArrayList<>();

  /// @param folder a directory that every user can read
  /// @param etcdHosts the endpoints of the cluster with the leader lock
  PatroniCluster(Path folder, String etcdHosts) throws IOException {
    this.folder = Files.createDirectory(folder.resolve("databases"));
    this.etcdHosts = etcdHosts;
    if (isRoot()) {
      Files.setOwner(
          this.folder,
          folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
    }
    List<Integer> ports = LocalCluster.freePorts(4);
    databases.add(new Database("db1", ports.get(0), ports.get(1)));
    databases.add(new Database("db2", ports.get(2), ports.get(3)));
  }

  static void requireInstalled() throws IOException {
    Programs.require(PATRONI, "patroni");
    Programs.require(POSTGRESQL, "postgresql");
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  private static Path programs() throws IOException {
    try (Stream<Path> versions = Files.list(POSTGRESQL)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .findFirst()
          .orElseThrow();
    }
  }

  /// The settings that Patroni stores in the cluster with the lock. The lock lasts a little longer
  /// than two attempts to renew it.
  ///
  /// @param retryTimeout how long a server leads without renewing its lock, in whole seconds
  private static String settings(Duration retryTimeout) {
    long seconds = retryTimeout.toSeconds();
    return """
    {"ttl": %d, "loop_wait": 1, "retry_timeout": %d, "synchronous_mode": true}\
    """
        .formatted(2 * seconds + 1, seconds);
  }

  /// Returns when one server leads and the other one replicates it synchronously.
  ///
  /// @param retryTimeout how long a server leads without renewing its lock, in whole seconds
  void start(Duration retryTimeout) throws IOException {
    for (Database database : databases) {
      database.start();
    }
    Database leader =
        LocalCluster.await(
            "a leader of the databases",
            () ->
                databases.stream()
                    .filter(each -> each.query("create table writes (value int)").isPresent())
                    .findFirst());
    awaitReplicaOf(leader);
    try (EtcdClient client = EtcdClient.of(Endpoint.parseList(etcdHosts), START_TIMEOUT)) {
      long former = lockLease(client).orElseThrow();
      assertThat(client.put(Bytes.utf8("/service/test/config"), Bytes.utf8(settings(retryTimeout))))
          .isInstanceOf(Outcome.Done.class);
      var _ =
          LocalCluster.await(
              "a lock with the new timeout",
              () -> lockLease(client).filter(lease -> lease != former));
    }
  }

  private static Optional<Long> lockLease(EtcdClient client) {
    return client
        .get(Bytes.utf8("/service/test/leader"), ReadLevel.LINEARIZABLE)
        .first()
        .map(KeyValue::lease);
  }

  void awaitReplicaOf(Database leader) {
    var _ =
        LocalCluster.await(
            "a synchronous replica",
            () ->
                leader
                    .query("select count(*) from pg_stat_replication where sync_state = 'sync'")
                    .filter("1"::equals));
  }

  /// Writes to the leader until one write is acknowledged.
  ///
  /// @return the leader
  Database awaitWrite() {
    return LocalCluster.await("a write", this::write);
  }

  /// Writes for some time.
  ///
  /// @return the servers that led
  Set<Database> writeFor(Duration time) {
    Set<Database> leaders = new LinkedHashSet<>();
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < time.toNanos()) {
      leaders.add(awaitWrite());
    }
    return leaders;
  }

  private Optional<Database> write() {
    List<Database> leaders = databases.stream().filter(Database::leads).toList();
    assertThat(leaders).as("leaders at the same time").hasSizeLessThan(2);
    String value = Integer.toString(acknowledged.size());
    Optional<Database> written =
        leaders.stream()
            .filter(leader ->
                leader.query("insert into writes values (%s)".formatted(value)).isPresent())
            .findFirst();
    written.ifPresent(_ -> acknowledged.add(value));
    return written;
  }

  /// Waits until a server has all acknowledged writes.
  void awaitAllWrites(Database database) {
    var _ =
        LocalCluster.await(
            "all writes on " + database,
            () ->
                database
                    .query("select value from writes")
                    .filter(values -> values.lines().toList().containsAll(acknowledged)));
  }

  @Override
  public void close() {
    databases.parallelStream().forEach(Database::kill);
  }

  /// A PostgreSQL server and its Patroni.
  final class Database {
    private final String name;
    private final int port;
    private final int restPort;
    private @Nullable Process patroni;

    Database(String name, int port, int restPort) {
      this.name = name;
      this.port = port;
      this.restPort = restPort;
    }

    private Path data() {
      return folder.resolve(name);
    }

    void start() throws IOException {
      Path settings = folder.resolve(name + ".yml");
      Files.writeString(
          settings,
          """
          scope: test
          name: %1$s
          etcd3: {hosts: '%2$s'}
          restapi: {listen: '127.0.0.1:%3$d', connect_address: '127.0.0.1:%3$d'}
          bootstrap:
            dcs: %8$s
            initdb: [{encoding: UTF8}, {auth: trust}, no-sync]
            pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
          postgresql:
            listen: 127.0.0.1:%4$d
            connect_address: 127.0.0.1:%4$d
            basebackup: [{checkpoint: fast}, no-sync]
            remove_data_directory_on_diverged_timelines: true
            bin_dir: %5$s
            data_dir: %6$s
            pgpass: %6$s.pgpass
            authentication:
              superuser: {username: postgres}
              replication: {username: replicator}
            parameters: {unix_socket_directories: '%7$s', shared_buffers: 16MB, fsync: 'off'}
          """
              .formatted(
                  name,
                  etcdHosts,
                  restPort,
                  port,
                  programs(),
                  data(),
                  folder,
                  settings(START_TIMEOUT)));
      List<String> command = new ArrayList<>();
      if (isRoot()) {
        command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--init-groups"));
      }
      // As systemd would: Patroni ends if no member answers while it starts.
      command.addAll(
          List.of("sh", "-c", "until \"$@\"; do sleep 1; done", "patroni", PATRONI.toString()));
      command.add(settings.toString());
      patroni =
          Child.of(command)
              .in(folder)
              .variable("HOME", folder.toString())
              .appendLog(folder.resolve(name + ".log"))
              .start();
    }

    /// Kills Patroni and then its server, which would be restarted otherwise.
    void kill() {
      if (patroni != null) {
        List<ProcessHandle> processes = new ArrayList<>(patroni.descendants().toList());
        patroni.destroyForcibly().onExit().join();
        server().ifPresent(processes::add);
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
      }
    }

    private Optional<ProcessHandle> server() {
      Path file = data().resolve("postmaster.pid");
      try {
        return Files.exists(file)
            ? ProcessHandle.of(Long.parseLong(Files.readAllLines(file).getFirst()))
                .filter(process -> process.info().command().orElse("").endsWith("/postgres"))
            : Optional.empty();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    boolean leads() {
      return query("select pg_is_in_recovery()").filter("f"::equals).isPresent();
    }

    /// Returns nothing if the server does not answer or warns, for example that a write has not
    /// been replicated.
    Optional<String> query(String sql) {
      LockSupport.parkNanos(PAUSE.toNanos());
      try {
        Child.Result psql =
            Child.of(
                    "psql",
                    "-XAtq",
                    "-h127.0.0.1",
                    "-p" + port,
                    "-Upostgres",
                    "-c" + sql,
                    "postgres")
                .in(folder)
                .variable("PGCONNECT_TIMEOUT", "2")
                .variable("PGOPTIONS", "-c statement_timeout=5000")
                .separateErrors()
                .run();
        return psql.exitCode() == 0 && psql.errors().isEmpty()
            ? Optional.of(psql.output().strip())
            : Optional.empty();
      } catch (InterruptedIOException _) {
        return Optional.empty();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
