package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.CampaignTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The procedures of `docs/zookeeper-migration.md`, step by step and with default settings.
@CampaignTest
@Timeout(300)
class ZooKeeperMoveProcessTest {
  /// The longest one that ZooKeeper grants by default.
  private static final int SESSION_MILLIS = 40_000;

  @TempDir private Path folder;
  private final List<Integer> ports = LocalCluster.freePorts(3);
  private final List<ZooKeeper> clients = new ArrayList<>();
  private final List<Process> commands = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    commands.forEach(Process::destroyForcibly);
    for (ZooKeeper each : clients) {
      each.close();
    }
  }

  @Test
  void a_program_keeps_its_session_and_all_stats_through_rehearsal_import_and_export()
      throws Exception {
    try (ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(folder, ports);
        LocalCluster cluster =
            new LocalCluster(
                Files.createDirectory(folder.resolve("cluster")), 3, Quorate.server(), List.of())) {
      ensemble.start();
      ZooKeeper program = connect(ports);
      create(program, "/app", CreateMode.PERSISTENT);
      create(program, "/app/lock", CreateMode.EPHEMERAL);
      List<String> before = describe(program);
      assertThat(
              run(
                  0,
                  "restore",
                  "--dry-run",
                  "--from-zookeeper=" + ensemble.data(0),
                  "--zookeeper-log-dir=" + ensemble.logs(0)))
          .contains("Znodes: 6, sessions: 1");

      importInto(cluster, ensemble);
      assertThat(describe(program)).isEqualTo(before);
      assertThat(append(program)).endsWith("01");
      program.setData("/app", new byte[2], 0);
      List<String> changed = describe(program);

      String backup = folder.resolve("cluster.db").toString();
      run(0, "backup", backup, "--endpoints=" + cluster.endpoints());
      connect(ports).close();
      assertThat(describe(program)).as("at a later zxid than the backup has").isEqualTo(changed);
      cluster.nodes().forEach(ServerProcess::stop);
      exportTo(ensemble, backup);
      assertThat(describe(program)).isEqualTo(changed);
      assertThat(append(program)).endsWith("02");
    }
  }

  private void importInto(LocalCluster cluster, ZooKeeperEnsemble ensemble) throws Exception {
    int leader = ensemble.stop();
    for (int i = 0; i < ports.size(); i++) {
      List<String> flags =
          cluster
              .withFlags(cluster.nodes().get(i), "--zookeeper-config=" + ensemble.config(i))
              .flags();
      List<String> command =
          new ArrayList<>(
              List.of(
                  "restore",
                  "--from-zookeeper=" + ensemble.data(leader),
                  "--zookeeper-log-dir=" + ensemble.logs(leader)));
      for (String flag :
          List.of("--name", "--data-dir", "--initial-cluster", "--initial-advertise-peer-urls")) {
        command.addAll(List.of(flag, flags.get(flags.indexOf(flag) + 1)));
      }
      run(0, command.toArray(String[]::new));
    }
    cluster.start();
  }

  private void exportTo(ZooKeeperEnsemble ensemble, String backup) throws Exception {
    for (int i = 0; i < ports.size(); i++) {
      for (Path old : List.of(ensemble.data(i), ensemble.logs(i))) {
        Files.move(old.resolve("version-2"), old.resolve("version-2.old"));
      }
      assertThat(run(0, "export", backup, "--to-zookeeper=" + ensemble.data(i)))
          .contains("Znodes: 7, sessions: 1")
          .doesNotContain("warning");
    }
    ensemble.start();
  }

  @Test
  void a_running_ensemble_is_copied_while_a_program_writes() throws Exception {
    List<Integer> old = ports.subList(0, 1);
    List<Integer> next = ports.subList(1, 2);
    String from = "--from-zookeeper=" + ZooKeeperCluster.addresses(old) + "/app";
    String to = "--to-zookeeper=" + ZooKeeperCluster.addresses(next) + "/app";
    try (ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(folder, old);
        LocalCluster _ = ZooKeeperCluster.start(folder, next)) {
      ensemble.start();
      ZooKeeper program = connect(old);
      create(program, "/app", CreateMode.PERSISTENT);
      assertThat(run(1, "migrate", from, to, "--until-equal"))
          .contains("cannot be read", "incomplete")
          .doesNotContain("equal");

      Process migration = start("migrate", from, to, "--zookeeper-auth=digest:app:secret");
      while (!output().contains("caught up at")) {
        assertThat(migration.isAlive()).as(output()).isTrue();
        append(program);
      }
      long last = program.exists(append(program), false).getCzxid();
      while (!output().contains("equal at zxid 0x%x".formatted(last))) {
        assertThat(migration.isAlive()).as(output()).isTrue();
        LocalCluster.pause();
      }
      migration.destroy();
      migration.waitFor();

      ZooKeeper moved = connect(next);
      assertThat(moved.getChildren("/app", false))
          .hasSameElementsAs(program.getChildren("/app", false));
      assertThat(append(moved)).isEqualTo(append(program));

      List<String> markers =
          moved.getChildren("/zookeeper", false).stream()
              .filter(name -> name.startsWith("quorate-migration"))
              .toList();
      assertThat(markers).hasSize(1);
      moved.delete("/zookeeper/" + markers.getFirst(), -1);
    }
  }

  @Test
  void the_export_of_a_znode_with_a_ttl_is_rehearsed_while_the_cluster_runs() throws Exception {
    List<Integer> live = ports.subList(0, 1);
    List<Integer> trial = ports.subList(1, 2);
    try (LocalCluster cluster = ZooKeeperCluster.start(folder, live);
        ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(folder, trial)) {
      ZooKeeper program = connect(live);
      program.create(
          "/app",
          new byte[1],
          Ids.CREATOR_ALL_ACL,
          CreateMode.PERSISTENT_WITH_TTL,
          new Stat(),
          3_600_000);
      String backup = folder.resolve("cluster.db").toString();
      run(0, "backup", backup, "--endpoints=" + cluster.endpoints());
      run(0, "export", backup, "--to-zookeeper=" + ensemble.data(0));
      Files.writeString(
          ensemble.config(0), "extendedTypesEnabled=true\n", StandardOpenOption.APPEND);
      ensemble.start();
      assertThat(describe(connect(trial))).isEqualTo(describe(program));
    }
  }

  private Process start(String... arguments) throws IOException {
    commands.add(
        Quorate.process(Quorate.command(List.of(arguments)))
            .log(folder.resolve("command.out"))
            .start());
    return commands.getLast();
  }

  private String run(int exitCode, String... arguments) throws IOException, InterruptedException {
    assertThat(start(arguments).waitFor()).as(output()).isEqualTo(exitCode);
    return output();
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("command.out"));
  }

  private ZooKeeper connect(List<Integer> servers) throws Exception {
    ZooKeeper client = new ZooKeeper(ZooKeeperCluster.addresses(servers), SESSION_MILLIS, _ -> {});
    clients.add(client);
    client.addAuthInfo("digest", "app:secret".getBytes(UTF_8));
    awaitConnection(client);
    return client;
  }

  private static void awaitConnection(ZooKeeper client) throws Exception {
    while (true) {
      try {
        client.exists("/", false);
        return;
      } catch (KeeperException.ConnectionLossException _) {
        LocalCluster.pause();
      }
    }
  }

  private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
    return client.create(path, new byte[1], Ids.CREATOR_ALL_ACL, mode);
  }

  private static String append(ZooKeeper client) throws Exception {
    return create(client, "/app/item-", CreateMode.PERSISTENT_SEQUENTIAL);
  }

  private static List<String> describe(ZooKeeper client) throws Exception {
    awaitConnection(client);
    List<String> all = new ArrayList<>();
    for (String path : ZKUtil.listSubTreeBFS(client, "/app")) {
      Stat stat = new Stat();
      String data = Arrays.toString(client.getData(path, false, stat));
      all.add(path + data + client.getACL(path, null) + stat);
    }
    return all.stream().sorted().toList();
  }
}
