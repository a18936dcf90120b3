package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.backup.EtcdBackup;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.ClientTerm;
import io.quorate.server.members.identity.RestoredFrom;
import io.quorate.server.recovery.restore.Restore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups that clients save with etcd's `Snapshot`, and new clusters that are restored from them.
class BackupTest {
  private static final int KEYS = 300;
  private static final int VALUE_BYTES = 20_000;
  private static final int HASH_BYTES = 32;

  @TempDir private Path folder;
  private Path data;
  private Path file;

  @BeforeEach
  void name() {
    data = folder.resolve("data");
    file = folder.resolve("backup.db");
  }

  private static Iterator<SnapshotResponse> ask(TestServer server) {
    return ask(server, "default");
  }

  private static Iterator<SnapshotResponse> ask(TestServer server, String keyspace) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), keyspace);
    return MaintenanceGrpc.newBlockingStub(server.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .snapshot(SnapshotRequest.getDefaultInstance());
  }

  private void save(TestServer server) throws IOException {
    save(server, "default");
  }

  private void save(TestServer server, String keyspace) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      Iterator<SnapshotResponse> parts = ask(server, keyspace);
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
  }

  private Restore.Result restore(Path target, long addedRevisions, String... more)
      throws IOException {
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      return new Restore(backup, options(target, more), addedRevisions, _ -> {}).run();
    }
  }

  private static ServerOptions options(Path target, String... more) {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--data-dir=" + target);
    return ServerOptions.parse(flags);
  }

  private static long temporaryFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(each -> each.getFileName().toString().startsWith("backup-")).count();
    }
  }

  @Test
  void the_answers_are_those_of_etcd() throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      server.put("a", 100_000);
      List<SnapshotResponse> parts = new ArrayList<>();
      ask(server).forEachRemaining(parts::add);
      long left = 0;
      for (SnapshotResponse part : parts.reversed().subList(1, parts.size())) {
        assertThat(part.getRemainingBytes()).isEqualTo(left);
        assertThat(part.getVersion()).isEqualTo("3.6.0");
        left += part.getBlob().size();
      }
      assertThat(left % 512).isZero();
      assertThat(parts.getLast().getBlob().size()).isEqualTo(HASH_BYTES);
      assertThat(temporaryFiles(data)).isZero();
    }
  }

  @Test
  void a_new_cluster_continues_with_the_keys_of_a_backup() throws IOException {
    long saved;
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      for (int i = 0; i < KEYS; i++) {
        server.put("key" + i, VALUE_BYTES);
      }
      save(server);
      saved = server.revisionAfter(KEYS);
      server.put("later", 1);
    }
    Path restored = folder.resolve("restored");
    assertThat(restore(restored, 1000).revision()).isEqualTo(saved + 1000);
    for (int start = 1; start <= 2; start++) {
      try (TestServer server = TestServer.alone(restored, TestServer.TIGHT)) {
        var last =
            server.kv().range(RangeRequest.newBuilder().setKey(TestServer.bytes("key7")).build());
        assertThat(last.getKvs(0).getValue().size()).isEqualTo(VALUE_BYTES);
        assertThat(last.getKvs(0).getModRevision()).isEqualTo(server.revisionAfter(8));
        var written =
            server.kv().put(PutRequest.newBuilder().setKey(TestServer.bytes("new")).build());
        assertThat(written.getHeader().getRevision()).isEqualTo(saved + 1000 + start);
      }
    }
  }

  /// Restored with the same flags, it has the same cluster id.
  @ParameterizedTest
  @ValueSource(longs = {0, 1_000_000_000})
  void a_restored_cluster_has_a_higher_term_than_its_source(long addedRevisions)
      throws IOException {
    long termOfSource = 0;
    for (int start = 0; start < 3; start++) {
      try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
        server.put("a", 1);
        if (start == 1) {
          save(server);
        }
        termOfSource = term(server);
      }
    }
    Path restored = folder.resolve("restored");
    restore(restored, addedRevisions);
    try (TestServer server = TestServer.alone(restored, TestServer.TIGHT)) {
      assertThat(term(server)).isGreaterThan(termOfSource);
      assertThat(server.keyspaces().find("default").orElseThrow().status().engine().epoch())
          .as("the term while a member is missing")
          .isGreaterThan(termOfSource);
    }
  }

  @Test
  void a_restored_cluster_has_a_higher_term_than_a_source_with_a_term_beyond_32_bits()
      throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      server.put("a", 1);
      save(server);
    }
    Path source = folder.resolve("source");
    restore(source, 1L << 53);
    try (TestServer server = TestServer.alone(source, TestServer.TIGHT)) {
      server.put("a", 1);
      save(server);
    }
    Path restored = folder.resolve("restored");
    restore(restored, 0);
    try (TestServer server = TestServer.alone(restored, TestServer.TIGHT)) {
      assertThat(server.keyspaces().find("default").orElseThrow().status().engine().epoch())
          .isGreaterThan(ClientTerm.of(1, 1L << 53));
    }
  }

  private static long term(TestServer server) {
    RangeRequest any = RangeRequest.newBuilder().setKey(TestServer.bytes("a")).build();
    return server.kv().range(any).getHeader().getRaftTerm();
  }

  /// Releases may number the groups of keyspaces differently. Members with different numbers would
  /// have different states, so they must not meet.
  @Test
  void founders_compare_the_numbers_of_their_groups() throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      server.put("a", 1);
      save(server);
    }
    String cluster = "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    String first = contentOf("a", cluster);
    assertThat(contentOf("b", cluster)).isEqualTo(first);
    assertThat(contentOf("a", cluster, "--initial-cluster-token=other"))
        .as("another cluster has other groups")
        .isNotEqualTo(first);
  }

  private String contentOf(String name, String... flags) throws IOException {
    Path target = Files.createTempDirectory(folder, "founder").resolve("data");
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--name=" + name);
    all.add("--initial-advertise-peer-urls=http://127.0.0.1:" + (name.equals("a") ? 1 : 2));
    var _ = restore(target, 0, all.toArray(String[]::new));
    return RestoredFrom.read(target).orElseThrow().content();
  }

  /// Clients may have seen these revisions with other keys.
  @Test
  void history_before_an_increased_revision_is_compacted() throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      server.put("a", 1);
      server.put("a", 2);
      save(server);
    }
    Path restored = folder.resolve("restored");
    var _ = restore(restored, 10);
    try (TestServer server = TestServer.alone(restored, TestServer.TIGHT)) {
      RangeRequest old =
          RangeRequest.newBuilder()
              .setKey(TestServer.bytes("a"))
              .setRevision(server.revisionAfter(4))
              .build();
      assertThatThrownBy(() -> server.kv().range(old))
          .isInstanceOf(StatusRuntimeException.class)
          .hasMessageContaining("required revision has been compacted");
    }
  }

  @Test
  void a_client_that_goes_away_leaves_nothing_behind() throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      for (int i = 0; i < KEYS; i++) {
        server.put("key" + i, VALUE_BYTES);
      }
      for (int i = 0; i < 10; i++) {
        try (Context.CancellableContext call = Context.current().withCancellation()) {
          call.run(() -> assertThat(ask(server).next().getBlob().isEmpty()).isFalse());
        }
      }
      assertThat(temporaryFiles(data)).isZero();
      save(server);
      try (EtcdBackup backup = EtcdBackup.open(file)) {
        assertThat(backup.revision()).isEqualTo(server.revisionAfter(KEYS));
      }
    }
  }

  /// As many as the server serves at the same time.
  @Test
  void clients_that_stop_reading_lose_their_places() throws Exception {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      server.put("a", 1_400_000);
      server.put("b", 1_400_000);
      CountDownLatch begun = new CountDownLatch(8);
      List<ManagedChannel> clients = new ArrayList<>();
      for (long left = begun.getCount(); left > 0; left--) {
        clients.add(server.newChannel());
        var call =
            clients.getLast().newCall(MaintenanceGrpc.getSnapshotMethod(), CallOptions.DEFAULT);
        call.start(
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(SnapshotResponse first) {
                begun.countDown();
              }
            },
            new Metadata());
        call.sendMessage(SnapshotRequest.getDefaultInstance());
        call.halfClose();
        call.request(1);
      }
      assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
      server.await("a free place", () -> isServed(server));
      clients.forEach(ManagedChannel::shutdownNow);
    }
  }

  private static boolean isServed(TestServer server) {
    try {
      ask(server).forEachRemaining(_ -> {});
      return true;
    } catch (StatusRuntimeException e) {
      assertThat(e).hasMessageContaining("too many clients are reading backups");
      return false;
    }
  }

  @Test
  void what_a_crash_has_left_is_deleted_at_the_next_start() throws IOException {
    Files.createDirectories(data);
    Files.write(data.resolve("backup-1.tmp"), new byte[1]);
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      assertThat(temporaryFiles(data)).isZero();
      assertThat(server.serves()).isTrue();
    }
  }

  @Test
  void nothing_changes_if_the_directory_is_not_empty() throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      save(server);
    }
    assertThatThrownBy(() -> restore(data, 0))
        .isInstanceOf(IOException.class)
        .hasMessage(data + " is not empty: it has wal; choose another directory");
  }

  @Test
  void a_damaged_backup_leaves_no_directory() throws IOException {
    try (TestServer server = TestServer.alone(data, TestServer.TIGHT)) {
      server.put("a", 1);
      save(server);
    }
    byte[] altered = Files.readAllBytes(file);
    altered[altered.length / 2] ^= 1;
    Files.write(file, altered);
    Path restored = folder.resolve("restored");
    assertThatThrownBy(() -> restore(restored, 0)).isInstanceOf(IOException.class);
    assertThat(restored).doesNotExist();
  }

  @Test
  void a_server_does_not_start_with_an_unfinished_directory() throws IOException {
    Path log = Files.createDirectories(data.resolve("wal"));
    Files.write(log.resolve("unfinished"), new byte[0]);
    assertThatThrownBy(() -> TestServer.alone(data, TestServer.TIGHT))
        .hasMessageContaining("restoring it was interrupted: restore it again");
    try (TestServer server = TestServer.alone(folder.resolve("other"), TestServer.TIGHT)) {
      server.put("a", 1);
      save(server);
    }
    assertThat(restore(data, 0).keys()).isEqualTo(1);
  }
}
