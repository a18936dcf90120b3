package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.ExecuteResponse;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.CommitResponse;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.backup.EtcdBackup;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client continues a session after its server has got other data. It knows only the number of
/// the session, and new clients have sessions, too.
class LostSessionsTest {
  private static final int NEW_SESSIONS = 8;

  private static final Metadata.Key<String> SESSION = key("quorate-session");
  private static final Metadata.Key<String> HISTORY = key("quorate-keyspace-history");
  private static final Metadata.Key<String> LEVEL = key("quorate-consistency");

  @TempDir private Path folder;

  private final String peerUrl = "http://127.0.0.1:" + FreePorts.find(1).getFirst();

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  @Test
  void a_server_that_has_lost_its_data_knows_no_earlier_session() {
    long old;
    try (TestServer server = start("first")) {
      old = openAndWrite(server);
    }
    try (TestServer server = start("second")) {
      assertIsUnknown(old, server);
    }
  }

  /// The second cluster is restored from a backup of the first one, and the others from a backup of
  /// the second one.
  @Test
  void a_restored_cluster_knows_no_earlier_session() throws IOException {
    try (TestServer server = start("first")) {
      openAndWrite(server);
      save(server, "a.db");
    }
    restore("a.db", "second");
    long old;
    try (TestServer server = start("second")) {
      old = openAndWrite(server);
      save(server, "b.db");
    }
    restore("b.db", "third");
    long twin;
    try (TestServer server = start("third")) {
      assertIsUnknown(old, server);
      twin = openAndWrite(server);
    }
    restore("b.db", "fourth");
    try (TestServer server = start("fourth")) {
      assertIsUnknown(twin, server);
    }
  }

  /// The revisions that a session or a transaction has read mean nothing in other data, even if
  /// that has reached them.
  @Test
  void what_was_read_does_not_count_for_other_data() {
    String old;
    Part oldPart;
    try (TestServer server = start("first")) {
      old = readInSession(server);
      oldPart = readInTransaction(server);
      assertThat(read(server, old)).as("it continues").isNotEmpty();
      assertThat(commit(server, oldPart)).isNotNull();
    }
    try (TestServer server = start("second")) {
      assertThatThrownBy(() -> commit(server, oldPart))
          .hasMessageStartingWith(
              "UNAVAILABLE: quorate: nothing was done, begin again: keyspace default was restored");
      assertThatThrownBy(() -> read(server, old)).hasMessageStartingWith("NOT_FOUND: quorate: ");
      String other = readInSession(server);
      assertThatThrownBy(() -> read(server, old)).hasMessageStartingWith("NOT_FOUND: quorate: ");
      assertThat(read(server, other)).isNotEmpty();
    }
  }

  /// The survivor of a lost majority has the same keys as before, as far as it knew them.
  @Test
  void the_only_survivor_of_a_cluster_knows_no_earlier_session() throws IOException {
    long old;
    String oldState;
    Part oldPart;
    try (TestServer server = start("first")) {
      oldState = readInSession(server);
      oldPart = readInTransaction(server);
      old = openAndWrite(server);
    }
    try (QuorumRecovery recovery = QuorumRecovery.open(folder.resolve("first").resolve("wal"))) {
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(0);
    }
    for (int i = 0; i < 2; i++) { // the second time from a snapshot
      try (TestServer server = start("first")) {
        assertIsUnknown(old, server);
        assertThatThrownBy(() -> read(server, oldState))
            .hasMessageStartingWith("NOT_FOUND: quorate: ");
        assertThatThrownBy(() -> commit(server, oldPart))
            .hasMessageStartingWith(
                "UNAVAILABLE: quorate: nothing was done, begin again: keyspace default was"
                    + " restored");
        assertThat(read(server, read(server, "new"))).isNotEmpty();
        server.await(
            "a snapshot that has the new history",
            () -> hasSnapshot(folder.resolve("first").resolve("wal")));
      }
    }
  }

  private static boolean hasSnapshot(Path log) {
    try (Stream<Path> files = Files.list(log)) {
      return files.anyMatch(each ->
          each.getFileName()
              .toString()
              .matches("0*%d-.*\\.snapshot".formatted(Catalogue.FIRST_KEYSPACE.group())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Revisions repeat. Otherwise the watch would wait for the next one that it has not seen, and
  /// miss all changes before.
  @Test
  void a_watch_does_not_continue_in_other_data() throws InterruptedException {
    String history;
    try (TestServer server = start("first")) {
      server.put("k", 1);
      Watcher watcher = new Watcher(server, "name", server.revisionAfter(1));
      assertThat(watcher.next().getCreated()).isTrue();
      assertThat(watcher.next().getEventsCount()).isOne();
      history = Objects.requireNonNull(watcher.headers.get().get(HISTORY));
      Watcher same = new Watcher(server, history, server.revisionAfter(2));
      assertThat(same.next().getCreated()).isTrue();
      server.put("k", 1);
      assertThat(same.next().getEventsCount()).isOne();
    }
    try (TestServer server = start("second")) {
      for (int i = 0; i < 5; i++) {
        server.put("k", 1);
      }
      Watcher other = new Watcher(server, history, server.revisionAfter(3));
      assertThat(other.next().getCreated()).isTrue();
      assertThat(other.next().getCompactRevision()).isEqualTo(server.revisionAfter(5));
    }
  }

  private static final class Watcher implements StreamObserver<WatchResponse> {
    final AtomicReference<Metadata> headers = new AtomicReference<>();
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();

    Watcher(TestServer server, String history, long from) {
      Metadata known = new Metadata();
      known.put(HISTORY, history);
      WatchGrpc.newStub(server.channel())
          .withInterceptors(
              MetadataUtils.newAttachHeadersInterceptor(known),
              MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
          .watch(this)
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(TestServer.bytes("k"))
                          .setStartRevision(from))
                  .build());
    }

    WatchResponse next() throws InterruptedException {
      return Objects.requireNonNull(responses.poll(20, TimeUnit.SECONDS), "a response in time");
    }

    @Override
    public void onNext(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }

  /// Reads a key that does not exist.
  private static Part readInTransaction(TestServer server) {
    Metadata headers = new Metadata();
    headers.put(HISTORY, "name");
    AtomicReference<Metadata> trailers = new AtomicReference<>();
    RangeResponse found =
        server
            .kv()
            .withInterceptors(
                MetadataUtils.newAttachHeadersInterceptor(headers),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
            .range(RangeRequest.newBuilder().setKey(TestServer.bytes("k")).build());
    return Part.newBuilder()
        .setKeyspace("default")
        .setHistory(Long.parseLong(Objects.requireNonNull(trailers.get().get(HISTORY))))
        .addSeen(
            Seen.newBuilder()
                .setKey(TestServer.bytes("k"))
                .setRevision(found.getHeader().getRevision()))
        .build();
  }

  private static CommitResponse commit(TestServer server, Part part) {
    return TransactionsGrpc.newBlockingStub(server.channel())
        .commit(CommitRequest.newBuilder().addParts(part).build());
  }

  /// Reads until the state of the session names the history of the keyspace.
  private static String readInSession(TestServer server) {
    String first = read(server, "new");
    AtomicReference<String> last = new AtomicReference<>(first);
    server.await(
        "the history",
        () -> last.updateAndGet(state -> read(server, state)).length() > first.length());
    return last.get();
  }

  /// @return the state of the session afterwards
  private static String read(TestServer server, String state) {
    Metadata headers = new Metadata();
    headers.put(SESSION, state);
    headers.put(LEVEL, "causal");
    AtomicReference<Metadata> trailers = new AtomicReference<>();
    var _ =
        server
            .kv()
            .withInterceptors(
                MetadataUtils.newAttachHeadersInterceptor(headers),
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers))
            .range(RangeRequest.newBuilder().setKey(TestServer.bytes("k")).build());
    return Objects.requireNonNull(trailers.get().get(SESSION));
  }

  /// The servers have the same addresses, so their clusters and members have the same ids.
  private TestServer start(String data) {
    return TestServer.alone(
        folder.resolve(data),
        TestServer.TIGHT,
        "--listen-peer-urls=" + peerUrl,
        "--initial-advertise-peer-urls=" + peerUrl,
        "--initial-cluster=a=" + peerUrl);
  }

  private static long openAndWrite(TestServer server) {
    long session = open(server);
    var _ = write(server, session, 1);
    return session;
  }

  /// Opens some sessions, because numbers that are given out in an order would soon repeat.
  private static void assertIsUnknown(long old, TestServer server) {
    long latest = 0;
    for (int i = 0; i < NEW_SESSIONS; i++) {
      latest = openAndWrite(server);
      assertThatThrownBy(() -> write(server, old, 2))
          .hasMessage("NOT_FOUND: quorate: the session has ended");
    }
    long revision = write(server, latest, 2).getHeader().getRevision();
    assertThat(
            server
                .kv()
                .range(RangeRequest.newBuilder().setKey(TestServer.bytes(latest + "-2")).build())
                .getKvs(0)
                .getModRevision())
        .isEqualTo(revision);
  }

  private static long open(TestServer server) {
    return SessionGrpc.newBlockingStub(server.channel())
        .open(OpenRequest.getDefaultInstance())
        .getSession();
  }

  private static ExecuteResponse write(TestServer server, long session, long number) {
    PutRequest put =
        PutRequest.newBuilder().setKey(TestServer.bytes(session + "-" + number)).build();
    return SessionGrpc.newBlockingStub(server.channel())
        .execute(
            ExecuteRequest.newBuilder()
                .setSession(session)
                .setNumber(number)
                .setLowest(number)
                .setCommand(RequestOp.newBuilder().setRequestPut(put))
                .build());
  }

  private void save(TestServer server, String file) throws IOException {
    Iterator<SnapshotResponse> parts =
        MaintenanceGrpc.newBlockingStub(server.channel())
            .snapshot(SnapshotRequest.getDefaultInstance());
    try (OutputStream out = Files.newOutputStream(folder.resolve(file))) {
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
  }

  private void restore(String file, String data) throws IOException {
    List<String> flags =
        List.of(
            "--name=a",
            "--data-dir=" + folder.resolve(data),
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=a=" + peerUrl);
    try (EtcdBackup backup = EtcdBackup.open(folder.resolve(file))) {
      var _ = new Restore(backup, ServerOptions.parse(flags), 0, _ -> {}).run();
    }
  }
}
