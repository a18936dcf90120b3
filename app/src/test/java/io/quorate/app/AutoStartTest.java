package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.system.Child;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `--initial-cluster-state=auto` with real ports and disks. A server's flags never change.
@SystemTest
@Timeout(240)
class AutoStartTest {
  @TempDir private Path folder;

  private final List<Integer> ports = LocalCluster.freePorts(12);
  private final Map<Integer, Future<EtcdServer>> servers = new TreeMap<>();
  private final ExecutorService starters = Executors.newCachedThreadPool();
  private final List<String> flags = new ArrayList<>();
  private String scheme = "http";
  private String login = "";
  private int listed = 3;

  @AfterEach
  void stopAll() {
    starters.shutdownNow();
    starters.close();
    servers.values().stream()
        .filter(server -> server.state() == Future.State.SUCCESS)
        .forEach(server -> server.resultNow().kill());
  }

  @Test
  void servers_found_join_and_replace_themselves_but_do_not_undo_a_removal() throws Exception {
    useCertificates();
    start(1, 2);
    awaitObstacle(1, "n3: no answer at");
    assertThat(page(1, "/livez")).contains("200 ok\n");
    start(3);
    awaitReady(1, 2, 3);
    assertThat(run(1, "auth status").result()).contains("true");
    run(1, "keyspace create blue --replicas 3").result();
    run(1, "put tea green --keyspace blue").result();

    String lost = idOf(3);
    stop(3);
    discard(data(3).resolve("wal"));
    start(3);
    awaitReady(3);
    assertThat(idOf(3)).isNotEqualTo(lost);
    stop(2); // the keyspace has its third replica again when the successor is ready
    await(3, "get tea --keyspace blue", "green");
    start(2, 4);
    awaitReady(2, 4);

    assertThat(run(1, "member apply n1 n2 n5").err()).contains("refused", "no member is called n5");
    run(1, "keyspace create wide --replicas 4").result();
    run(1, "placement pause").result();
    assertThat(run(1, "member apply n1 n2 n3 --wait 0s").err()).contains("draining");
    awaitObstacle(4, "this member is draining");
    run(1, "member apply n1 n2 n3 n4").result();
    awaitReady(4);
    run(1, "placement resume").result();
    assertThat(run(1, "member apply n1 n2 n3").result()).contains("Removed member n4.");
    wipe(4);
    awaitObstacle(4, "an operator has removed this member");
    assertThat(run(1, "member apply n1 n2 n3 n4 --json").result()).contains("missing", "n4");
    awaitReady(4);

    String members = run(1, "member list").result();
    stop(1, 2, 3, 4);
    start(1, 2, 3, 4);
    awaitReady(1, 2, 3, 4);
    assertThat(run(4, "member list").result()).isEqualTo(members);

    wipe(1, 2, 3);
    awaitObstacle(1, "a member of a cluster may be dialing this one");
    assertThatThrownBy(() -> servers.get(1).get(4, TimeUnit.SECONDS))
        .isInstanceOf(TimeoutException.class);
  }

  @Test
  void without_certificates_and_without_a_majority_the_operator_decides() throws Exception {
    start(1, 2, 3);
    awaitReady(1, 2, 3);
    run(1, "put tea green").result();
    wipe(3);
    awaitObstacle(3, "run 'quorate rejoin n3'");
    await(1, "put leader known", "OK");
    run(1, "rejoin n3").result();
    awaitReady(3);
    await(3, "get tea", "green");

    wipe(2, 3);
    awaitObstacle(2, "n1: it has data, but no leader");
  }

  @Test
  void only_founders_read_the_initial_backup() throws Exception {
    Path backup = folder.resolve("backup.db");
    listed = 1;
    start(1);
    awaitReady(1);
    run(1, "keyspace create blue").result();
    run(1, "put tea green --keyspace blue").result();
    run(1, "backup " + backup).result();
    stop(1);
    discard(data(1));

    listed = 3;
    useCertificates();
    flags.add("--initial-backup=" + backup);
    start(1, 2, 3);
    awaitReady(1, 2, 3);
    assertThat(run(2, "auth status").result()).contains("true");
    assertThat(run(2, "put tea black --prev-kv --keyspace blue").result()).contains("green");
    discard(backup);
    wipe(3);
    awaitReady(3);
    await(3, "get tea --keyspace blue", "black");

    wipe(1, 2, 3);
    LocalCluster.await(
        "a founder fails", () -> servers.values().stream().filter(Future::isDone).findFirst());
    assertThat(servers.values())
        .filteredOn(Future::isDone)
        .allSatisfy(server ->
            assertThat(server.exceptionNow())
                .hasMessageContaining("cannot restore --initial-backup " + backup));
  }

  @Test
  void a_founder_serves_nothing_before_its_initial_authentication() throws Exception {
    useCertificates();
    flags.add("--initial-cluster-state=new");
    start(2);
    servers.get(2).get();
    assertThat(run(2, "get tea --consistency s").err()).contains("has not enabled authentication");
  }

  @Test
  void commands_wait_for_a_member_that_is_still_starting() throws Exception {
    useCertificates();
    flags.add("--initial-cluster-state=new");
    start(2);
    servers.get(2).get();
    List<Future<CommandRun>> commands =
        Stream.of("user bindings", "put tea green", "snapshot save " + folder.resolve("saved.db"))
            .map(command -> starters.submit(() -> run(2, command)))
            .toList();
    assertThat(run(2, "user list --command-timeout 2s").err()).contains("still starting");
    assertThat(commands).noneMatch(Future::isDone);

    start(1, 3);

    for (Future<CommandRun> command : commands) {
      assertThat(command.get().err()).doesNotContain("still starting");
      assertThat(command.get().code()).isZero();
    }
  }

  /// One certificate is the authority, that of all servers, and root's login.
  private void useCertificates() throws Exception {
    Path certificate = folder.resolve("root.pem");
    Path key = folder.resolve("root-key.pem");
    Programs.require(Path.of("/usr/bin/openssl"), "openssl");
    Child.of(
            "openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=root -addext subjectAltName=IP:127.0.0.1"
                .split(" "))
        .arguments("-out", certificate.toString(), "-keyout", key.toString())
        .runChecked();
    for (String side : List.of("--", "--peer-")) {
      flags.addAll(
          List.of(
              side + "cert-file=" + certificate,
              side + "key-file=" + key,
              side + "trusted-ca-file=" + certificate,
              side + "client-cert-auth"));
    }
    flags.add("--initial-auth");
    scheme = "https";
    login = " --cacert %s --cert %1$s --key %s".formatted(certificate, key);
  }

  private String clientUrl(int server) {
    return scheme + "://127.0.0.1:" + ports.get(3 * server - 3);
  }

  private String peerUrl(int server) {
    return scheme + "://127.0.0.1:" + ports.get(3 * server - 2);
  }

  /// Without TLS, probes use the port of the clients.
  private String probeUrl(int server) {
    return login.isEmpty() ? clientUrl(server) : "http://127.0.0.1:" + ports.get(3 * server - 1);
  }

  private Path data(int server) {
    return folder.resolve("n" + server);
  }

  private void start(int... numbers) {
    String cluster =
        IntStream.rangeClosed(1, listed)
            .mapToObj(each -> "n" + each + "=" + peerUrl(each))
            .collect(Collectors.joining(","));
    for (int server : numbers) {
      List<String> all = new ArrayList<>(List.of("--initial-cluster-state=auto"));
      all.addAll(flags);
      all.addAll(
          List.of(
              "--name=n" + server,
              "--data-dir=" + data(server),
              "--initial-cluster=" + cluster,
              "--listen-client-urls=" + clientUrl(server),
              "--advertise-client-urls=" + clientUrl(server),
              "--listen-peer-urls=" + peerUrl(server),
              "--initial-advertise-peer-urls=" + peerUrl(server)));
      if (!login.isEmpty()) {
        all.add("--listen-metrics-urls=" + probeUrl(server));
      }
      servers.put(server, starters.submit(() -> EtcdServer.start(ServerOptions.parse(all))));
    }
  }

  private void stop(int... numbers) throws Exception {
    for (int server : numbers) {
      servers.remove(server).get().kill();
    }
  }

  /// Starts the servers again without their data.
  private void wipe(int... numbers) throws Exception {
    stop(numbers);
    for (int server : numbers) {
      discard(data(server));
    }
    start(numbers);
  }

  private void discard(Path path) throws IOException {
    Files.move(path, Files.createTempDirectory(folder, "lost").resolve("files"));
  }

  private CommandRun run(int server, String command) {
    return CommandRun.of(command + " --endpoints " + clientUrl(server) + login);
  }

  private String await(int server, String command, String text) {
    return LocalCluster.await(
        command,
        () ->
            Optional.of(run(server, command))
                .filter(run -> run.code() == 0)
                .map(CommandRun::out)
                .filter(out -> out.contains(text)));
  }

  private String idOf(int server) {
    String name = " n" + server + ",";
    return await(1, "member list", name)
        .lines()
        .filter(line -> line.contains(name))
        .findFirst()
        .orElseThrow()
        .split(",", 2)[0];
  }

  private void awaitReady(int... numbers) throws Exception {
    for (int server : numbers) {
      servers.get(server).get().ready().get();
      LocalCluster.await(
          "n" + server + " is ready",
          () -> page(server, "/readyz").filter(page -> page.startsWith("200")));
    }
  }

  private void awaitObstacle(int server, String text) {
    LocalCluster.await(
        text,
        () ->
            page(server, "/readyz").filter(page -> page.startsWith("503") && page.contains(text)));
  }

  /// The status and the body; empty if the port does not answer.
  private Optional<String> page(int server, String path) {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpRequest request = HttpRequest.newBuilder(URI.create(probeUrl(server) + path)).build();
      return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
          .handle((response, _) ->
              Optional.ofNullable(response).map(it -> it.statusCode() + " " + it.body()))
          .join();
    }
  }
}
