package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Servers that start in directories that etcd's tools have written.
@SystemTest
class EtcdDirectoryStartTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Bytes KEY = Bytes.utf8("k");
  private static final String[] QUICK_ELECTIONS = {
    "--heartbeat-interval=20", "--election-timeout=200"
  };

  private final List<Integer> ports = LocalCluster.freePorts(4);
  @TempDir private Path folder;

  @BeforeEach
  void saveSnapshots() throws Exception {
    Etcdctl.requireInstalled();
    try (EtcdServer _ = LoneServer.start(folder.resolve("source"), ports.get(0))) {
      for (String value : List.of("old", "new")) {
        Etcdctl.run(endpoint(0).toString(), "put", "k", value);
        Etcdctl.run(endpoint(0).toString(), "snapshot", "save", folder.resolve(value).toString());
      }
    }
  }

  @Test
  void a_restored_directory_is_imported_once_and_kept() throws Exception {
    Path data = restore("old", 0, List.of());
    byte[] database = Files.readAllBytes(data.resolve("member/snap/db"));
    try (EtcdServer server = start(0)) {
      assertThat(read(server, 0).modRevision()).isEqualTo(2);
      Etcdctl.run(endpoint(0).toString(), "put", "k", "later");
    }
    try (EtcdServer server = start(0)) {
      assertThat(read(server, 0).value().toUtf8()).isEqualTo("later");
    }
    assertThat(data.resolve("member.imported/snap/db")).hasBinaryContent(database);

    Files.move(data.resolve("wal"), folder.resolve("lost"));
    assertThatThrownBy(() -> start(0)).hasMessageContaining("was restored before");
    Files.delete(data.resolve("member"));
    assertThatThrownBy(() -> start(0)).hasMessageContaining("was restored before");
    Files.delete(data.resolve("restored-from.txt"));
    assertThatThrownBy(() -> start(0)).hasMessageContaining("To import them again");
    Files.move(data.resolve("member.imported"), data.resolve("member"));
    try (EtcdServer server = start(0)) {
      assertThat(read(server, 0).value().toUtf8()).isEqualTo("old");
    }
  }

  /// `create-etcdutl-restore.sh` has written the directory. From 3.8 on, etcd writes no files of
  /// its version 2 store.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_bumped_revision_and_the_compaction_of_etcdutl_are_imported(boolean hasV2Store)
      throws Exception {
    Path archive = Path.of(getClass().getResource("restored-by-etcdutl-3.6.14.tar.gz").toURI());
    Child.of("tar", "xzf", archive.toString())
        .in(Files.createDirectory(folder.resolve("m0")))
        .runChecked();
    if (!hasV2Store) {
      Files.delete(folder.resolve("m0/member/snap/0000000000000001-0000000000000001.snap"));
    }
    try (EtcdServer server = start(0)) {
      assertThat(read(server, 0).value().toUtf8()).isEqualTo("new");
      assertThat(Etcdctl.fails(endpoint(0).toString(), "get", "k", "--rev=1000000002"))
          .contains("compacted");
      Etcdctl.run(endpoint(0).toString(), "put", "k", "later");
      assertThat(read(server, 0).modRevision()).isEqualTo(1_000_000_004L);
    }
  }

  /// Release 0.4 leaves `member` in its place, too.
  @Test
  void the_next_start_completes_an_interrupted_fence() throws Exception {
    Path member = restore("old", 0, List.of()).resolve("member");
    start(0).close();
    Files.delete(member);
    start(0).close();
    assertThat(member).isRegularFile();

    Files.delete(member);
    Files.move(member.resolveSibling("member.imported"), member);
    start(0).close();
    assertThat(member).content().contains("kubeadm-config");
  }

  @Test
  void the_fence_does_not_move_the_log_of_the_server() throws Exception {
    Path log = restore("old", 0, List.of()).resolve("member/quorate");
    start(0, "--wal-dir=" + log).close();
    try (EtcdServer server = start(0, "--wal-dir=" + log)) {
      assertThat(read(server, 0).value().toUtf8()).isEqualTo("old");
    }
  }

  @Test
  void another_restore_beside_the_data_is_not_ignored() throws Exception {
    Path data = restore("old", 0, List.of());
    start(0).close();
    LocalCluster.delete(data.resolve("member"));
    Files.move(restore("new", 1, List.of()).resolve("member"), data.resolve("member"));
    Files.setLastModifiedTime(
        data.resolve("member/snap/db"), FileTime.from(Instant.now().plusSeconds(60)));
    assertThatThrownBy(() -> start(0))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining("has not imported");

    LocalCluster.delete(data.resolve("wal"));
    Files.delete(data.resolve("restored-from.txt"));
    // What an import leaves if it is killed at its very beginning.
    Files.createFile(Files.createDirectory(data.resolve("wal")).resolve("lock"));
    try (EtcdServer server = start(0)) {
      assertThat(read(server, 0).value().toUtf8()).isEqualTo("new");
    }
    assertThat(data.resolve("member.imported.2")).isDirectory();
  }

  @Test
  void members_that_were_restored_together_form_a_cluster_whatever_their_flags_say()
      throws Exception {
    restoreMember("new", 0);
    restoreMember("new", 1);
    try (EtcdServer first = start(0);
        EtcdServer second = start(1)) {
      assertThat(read(first, 0)).isEqualTo(read(second, 1));
      assertThat(Etcdctl.run(endpoint(0).toString(), "member", "list").lines()).hasSize(2);
    }
  }

  @Test
  void a_member_that_missed_the_restore_does_not_stop_a_restored_one() throws Exception {
    restoreMember("new", 0);
    restoreMember("new", 1);
    try (EtcdServer missed = start(1)) {
      try (EtcdServer first = start(0)) {
        assertThat(read(first, 0)).isEqualTo(read(missed, 1));
      }
      LocalCluster.delete(folder.resolve("m0"));
      restoreMember("old", 0);
      try (EtcdServer restored = start(0)) {
        assertThatThrownBy(() -> restored.failure().get(2, TimeUnit.SECONDS))
            .isInstanceOf(TimeoutException.class);
      }
    }
    LocalCluster.delete(folder.resolve("m1"));
    restoreMember("old", 1);
    try (EtcdServer first = start(0);
        EtcdServer _ = start(1)) {
      assertThat(read(first, 0).value().toUtf8()).isEqualTo("old");
    }
  }

  @Test
  void members_with_different_snapshots_elect_no_leader() throws Exception {
    restoreMember("old", 0);
    restoreMember("new", 1);
    try (EtcdServer first = start(0, QUICK_ELECTIONS);
        EtcdServer _ = start(1, QUICK_ELECTIONS)) {
      assertThatThrownBy(() -> first.ready().get(2, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
    }
  }

  @Test
  void one_member_of_a_running_etcd_cluster_needs_the_flag_that_leaves_it_alone() throws Exception {
    Programs.require(Path.of("/usr/bin/etcd"), "etcd-server");
    List<Process> members = new ArrayList<>();
    try {
      for (int i = 0; i < 2; i++) {
        List<String> command =
            new ArrayList<>(List.of("/usr/bin/etcd", "--initial-cluster=" + both()));
        command.addAll(flags(i));
        command.addAll(List.of(QUICK_ELECTIONS));
        members.add(Child.of(command).outputTo(Redirect.DISCARD).start());
      }
      Etcdctl.run(endpoint(0).toString(), "put", "k", "acknowledged");
    } finally {
      members.forEach(each -> each.destroyForcibly().onExit().join());
    }
    assertThatThrownBy(() -> start(0)).hasMessageContaining("a member of an etcd cluster");
    try (EtcdServer server = start(0, "--force-new-cluster", "--bump-revision=500")) {
      assertThat(read(server, 0).value().toUtf8()).isEqualTo("acknowledged");
      try (EtcdClient client = EtcdClient.of(endpoint(0), TIMEOUT)) {
        assertThat(client.status().revision()).isEqualTo(502);
      }
    }
  }

  private void restoreMember(String snapshot, int member) throws Exception {
    restore(
        snapshot,
        member,
        List.of(
            "--name=m" + member,
            "--initial-cluster=" + both(),
            "--initial-advertise-peer-urls=" + peerUrl(member)));
  }

  private Path restore(String snapshot, int member, List<String> options) throws Exception {
    Path data = folder.resolve("m" + member);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "snapshot", "restore", folder.resolve(snapshot).toString(), "--data-dir=" + data));
    arguments.addAll(options);
    Etcdctl.run(endpoint(0).toString(), arguments.toArray(String[]::new));
    return data;
  }

  private EtcdServer start(int member, String... more) {
    return EtcdServer.start(
        ServerOptions.parse(Stream.concat(flags(member).stream(), Stream.of(more)).toList()));
  }

  private List<String> flags(int member) {
    return List.of(
        "--name=m" + member,
        "--data-dir=" + folder.resolve("m" + member),
        "--listen-client-urls=http://" + endpoint(member),
        "--advertise-client-urls=http://" + endpoint(member),
        "--listen-peer-urls=" + peerUrl(member),
        "--initial-advertise-peer-urls=" + peerUrl(member));
  }

  private KeyValue read(EtcdServer server, int member) throws Exception {
    server.ready().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    try (EtcdClient client = EtcdClient.of(endpoint(member), TIMEOUT)) {
      return client.get(KEY, ReadLevel.LINEARIZABLE).first().orElseThrow();
    }
  }

  private Endpoint endpoint(int member) {
    return new Endpoint("127.0.0.1", ports.get(member));
  }

  private String peerUrl(int member) {
    return "http://127.0.0.1:" + ports.get(2 + member);
  }

  private String both() {
    return "m0=%s,m1=%s".formatted(peerUrl(0), peerUrl(1));
  }
}
