package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.ReadLevel;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The moves of `docs/backup.md` between etcd and Quorate, both with default settings.
@SystemTest
class EtcdMoveProcessTest {
  private static final Path ETCD = Path.of("/usr/bin/etcd");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir private Path folder;
  private final StringWriter printed = new StringWriter();
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  void a_target_makes_no_revisions_while_the_operator_pauses() throws Exception {
    Duration ttl = Duration.ofSeconds(4);
    ServerProcess old = place("old");
    ServerProcess target = place("new");
    EtcdClient source = startEtcd(old);
    Lease lease = source.lease(ttl);
    source.put(KEY, KEY, lease);
    source.compact(source.status().revision());
    quorate(restore(save(old), target, "--bump-revision=0"));
    lease.close();
    source.put(KEY, KEY, source.lease(ttl));
    open.add(startQuorate(target));
    EtcdClient copy = client(target);

    for (int run = 0; run < 2; run++) {
      long revision = copy.get(KEY, ReadLevel.LINEARIZABLE).revision();
      Thread.sleep(ttl.plusSeconds(1));
      assertThat(copy.status().revision()).isEqualTo(revision);
      quorate(
          "migrate",
          "--same-revisions",
          "--until-equal",
          "--from=" + old.endpoint(),
          "--to=" + target.endpoint());
    }

    copy.put(Bytes.utf8("after the switch"), KEY);
    LocalCluster.await(
        "the expiry", TIMEOUT, () -> Optional.of(keys(copy)).filter(keys -> keys.size() == 1));
  }

  @Test
  void the_way_back_begins_before_etcd_is_started() throws Exception {
    ServerProcess old = place("old");
    ServerProcess target = place("new");
    open.add(startQuorate(old));
    EtcdClient source = client(old);
    source.put(KEY, KEY, source.lease(Duration.ofSeconds(15)));
    Etcdctl.run(old.endpoint().toString(), restore(save(old), target));
    source.put(Bytes.utf8("later"), KEY);
    FutureTask<Boolean> migrate =
        new FutureTask<>(
            () ->
                quorate(
                    "migrate",
                    "--same-revisions",
                    "--until-equal",
                    "--wait-for-target",
                    "--from=" + old.endpoint(),
                    "--to=" + target.endpoint()),
            true);
    open.add(Thread.ofPlatform().daemon().start(migrate)::interrupt);
    LocalCluster.await(
        "migrate",
        TIMEOUT,
        () ->
            Optional.of(printed.toString())
                .filter(text -> text.contains("waiting for the target")));

    EtcdClient copy = startEtcd(target);
    migrate.get(1, TimeUnit.MINUTES);
    assertThat(keys(copy)).isEqualTo(keys(source)).hasSize(2);
  }

  @Test
  void etcd_refuses_an_imported_directory_and_a_snapshot_leads_back() throws Exception {
    ServerProcess node = place("node");
    ServerProcess back = place("back");
    startEtcd(node).put(KEY, KEY);
    node.stop();
    List<KeyValue> all;
    try (EtcdServer _ = startQuorate(node)) {
      client(node).put(Bytes.utf8("later"), KEY);
      all = keys(client(node));
      Etcdctl.run(node.endpoint().toString(), restore(save(node), back));
    }
    assertEtcdRefuses(node);
    try (EtcdServer _ = startQuorate(node)) {
      assertThat(keys(client(node))).isEqualTo(all).hasSize(2);
    }
    assertThat(keys(startEtcd(back))).isEqualTo(all);

    Path member = node.dataFolder().resolve("member");
    Files.delete(member);
    Files.move(member.resolveSibling("member.imported"), member);
    assertThat(keys(startEtcd(node))).containsExactly(all.getFirst());
  }

  @Test
  void the_restore_of_a_directory_is_rehearsed_while_etcd_writes() throws Exception {
    ServerProcess old = place("old");
    ServerProcess target = place("new");
    EtcdClient source = startEtcd(old);
    for (int i = 0; i < 100; i++) {
      source.put(Bytes.utf8("k" + i), Bytes.wrap(new byte[30_000]));
    }
    AtomicBoolean writes = new AtomicBoolean(true);
    Thread writer =
        Thread.ofPlatform()
            .start(() -> {
              while (writes.get()) {
                source.put(Bytes.utf8("k0"), KEY);
              }
            });
    try {
      quorate("restore", old.dataFolder().toString(), "--dry-run");
    } finally {
      writes.set(false);
      writer.join();
    }
    assertThat(printed.toString()).contains("Dry run", "Keys: 100,", "QUORATE_MEMORY=256m");

    List<KeyValue> all = keys(source);
    old.stop();
    quorate(restore(old.dataFolder(), target, "--bump-revision=0"));
    try (EtcdServer _ = startQuorate(target)) {
      assertThat(keys(client(target))).isEqualTo(all);
    }
    assertEtcdRefuses(target);
  }

  @Test
  void a_copy_of_the_database_of_etcd_is_restored_and_a_cluster_backup_leads_back()
      throws Exception {
    ServerProcess old = place("old");
    ServerProcess target = place("new");
    ServerProcess back = place("back");
    startEtcd(old).put(KEY, KEY);
    List<KeyValue> all = keys(client(old));
    old.stop();
    Path copy = Files.copy(old.dataFolder().resolve("member/snap/db"), folder.resolve("db"));
    quorate(restore(copy, target, "--skip-hash-check"));

    Path backup = folder.resolve("cluster.db");
    try (EtcdServer _ = startQuorate(target)) {
      EtcdClient client = client(target);
      assertThat(keys(client)).isEqualTo(all).hasSize(1);
      var _ = client.createKeyspace("orders");
      client.inKeyspace("orders").put(Bytes.utf8("order"), KEY);
      quorate("backup", backup.toString(), "--endpoints=" + target.endpoint());
    }
    Etcdctl.run(back, restore(backup, back));
    assertThat(keys(startEtcd(back))).isEqualTo(all);
  }

  private static void assertEtcdRefuses(ServerProcess node) {
    node.start();
    LocalCluster.await(
        "the end of etcd", TIMEOUT, () -> Optional.of(node).filter(each -> !each.isAlive()));
    assertThat(node.log()).content().contains("not a directory");
  }

  /// The directory and flags of a single server.
  private ServerProcess place(String name) throws IOException {
    Programs.require(ETCD, "etcd-server");
    Etcdctl.requireInstalled();
    LocalCluster cluster =
        new LocalCluster(
            Files.createDirectory(folder.resolve(name)), 1, List.of(ETCD.toString()), List.of());
    open.add(cluster);
    return cluster.nodes().getFirst();
  }

  private EtcdClient startEtcd(ServerProcess node) {
    node.start();
    return client(LocalCluster.leaderAmong(List.of(node)));
  }

  private static EtcdServer startQuorate(ServerProcess node) {
    EtcdServer server = EtcdServer.start(ServerOptions.parse(node.flags()));
    server.ready().join();
    return server;
  }

  private EtcdClient client(ServerProcess node) {
    EtcdClient client = EtcdClient.of(node.endpoint(), TIMEOUT);
    open.add(client);
    return client;
  }

  private Path save(ServerProcess node) throws Exception {
    Path file = folder.resolve("backup.db");
    Etcdctl.run(node.endpoint().toString(), "snapshot", "save", file.toString());
    return file;
  }

  private static String[] restore(Path source, ServerProcess node, String... more) {
    return Stream.concat(
            Stream.of(
                "snapshot",
                "restore",
                source.toString(),
                "--name=" + node.name(),
                "--data-dir=" + node.dataFolder(),
                "--initial-advertise-peer-urls=" + node.peerUrl(),
                "--initial-cluster=" + node.name() + "=" + node.peerUrl()),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private void quorate(String... arguments) {
    PrintWriter out = new PrintWriter(printed, true);
    assertThat(QuorateCommand.run(out, out, arguments)).as(printed::toString).isZero();
  }

  private static List<KeyValue> keys(EtcdClient client) {
    return client.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE).keyValues();
  }
}
