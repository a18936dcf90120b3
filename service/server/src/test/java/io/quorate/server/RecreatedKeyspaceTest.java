package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.session.OpenResponse;
import io.quorate.api.session.SessionGrpc;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Drops a keyspace and creates it again with the same name. Revisions start again, so what clients
/// know of the old keyspace must not be applied to the new one.
class RecreatedKeyspaceTest {
  private static final String NAME = "orders";
  private static final RangeRequest READ = RangeRequest.newBuilder().setKey(bytes("k")).build();

  @TempDir private Path folder;

  private final AtomicReference<Metadata> trailers = new AtomicReference<>();
  private TestServer server;
  private SessionGrpc.SessionBlockingStub sessions;
  private KVGrpc.KVBlockingStub kv;

  @BeforeEach
  void start() {
    server = TestServer.alone(folder, TestServer.TIGHT);
    Metadata name = new Metadata();
    name.put(key("quorate-keyspace"), NAME);
    var inKeyspace = MetadataUtils.newAttachHeadersInterceptor(name);
    sessions = SessionGrpc.newBlockingStub(server.channel()).withInterceptors(inKeyspace);
    kv =
        KVGrpc.newBlockingStub(server.channel())
            .withInterceptors(
                inKeyspace,
                MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
    create();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void dropping_a_keyspace_ends_its_sessions() {
    OpenResponse first = sessions.open(OpenRequest.getDefaultInstance());
    var _ = sessions.execute(put(first, 1, "old"));
    recreate();
    OpenResponse second = sessions.open(OpenRequest.getDefaultInstance());
    ExecuteRequest late = put(first, 1, "old");
    for (ExecuteRequest each : List.of(late, late.toBuilder().clearGroup().build())) {
      assertThatThrownBy(() -> sessions.execute(each)).hasMessageStartingWith("NOT_FOUND: ");
    }
    var _ = sessions.execute(put(second, 1, "new"));
    assertThat(kv.range(READ).getKvs(0).getValue()).isEqualTo(bytes("new"));
  }

  @Test
  void the_term_of_a_name_does_not_fall() {
    server.await("a timeline", () -> server.server().core().clusterState().timeline() != 0);
    long before = kv.range(READ).getHeader().getRaftTerm();
    recreate();
    assertThat(kv.range(READ).getHeader().getRaftTerm()).isGreaterThan(before + 100_000);
  }

  @Test
  void requests_without_a_group_are_accepted() {
    OpenResponse session = sessions.open(OpenRequest.getDefaultInstance());
    var _ = sessions.execute(put(session, 1, "v").toBuilder().clearGroup().build());
    var _ = commit(kv.range(READ), 0);
    assertThat(kv.range(READ).getKvs(0).getValue()).isEqualTo(bytes("committed"));
  }

  @Test
  void a_transaction_that_read_the_old_keyspace_is_aborted() {
    RangeResponse old = kv.range(READ);
    long group = group();
    recreate();
    assertThatThrownBy(() -> commit(old, group))
        .hasMessageContaining("UNAVAILABLE: quorate: nothing was done")
        .hasMessageContaining("created again");
    RangeResponse now = kv.range(READ);
    assertThat(now.getCount()).isZero();
    var _ = commit(now, group());
    assertThat(kv.range(READ).getKvs(0).getValue()).isEqualTo(bytes("committed"));
  }

  @Test
  void a_watch_that_continues_does_not_follow_another_keyspace() throws Exception {
    Watcher first = new Watcher(0, 1);
    assertThat(first.next().getCreated()).isTrue();
    long group = first.group.get();
    recreate();
    assertThat(first.failure.get(20, TimeUnit.SECONDS)).hasMessageContaining("was dropped");
    Watcher again = new Watcher(group, 2);
    assertThat(again.failure.get(20, TimeUnit.SECONDS))
        .hasMessage("NOT_FOUND: quorate: keyspace 'orders' with group %d was dropped", group);
    assertThat(new Watcher(0, 2).next().getCreated()).isTrue();
  }

  /// Clients of etcd do not know the group. They read all keys again if changes are compacted.
  @Test
  void a_watch_from_a_revision_that_the_keyspace_has_not_reached_says_that_changes_are_missing()
      throws Exception {
    var _ = kv.put(PutRequest.newBuilder().setKey(READ.getKey()).build());
    Watcher next = new Watcher(0, server.revisionAfter(2));
    assertThat(next.next().getCreated()).isTrue();
    Watcher later = new Watcher(0, server.revisionAfter(3));
    assertThat(later.next().getCreated()).isTrue();
    WatchResponse ended = later.next();
    assertThat(ended.getCanceled()).isTrue();
    assertThat(ended.getCompactRevision()).isEqualTo(server.revisionAfter(1));
    var _ = kv.put(PutRequest.newBuilder().setKey(READ.getKey()).build());
    assertThat(next.next().getEventsCount()).isEqualTo(1);
  }

  /// One watcher of the key in the keyspace.
  private final class Watcher implements StreamObserver<WatchResponse> {
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    final AtomicLong group = new AtomicLong();
    private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();

    /// @param known the group that the client names; 0 for none
    Watcher(long known, long from) {
      Metadata headers = new Metadata();
      headers.put(key("quorate-keyspace"), NAME);
      if (known != 0) {
        headers.put(key("quorate-keyspace-group"), Long.toString(known));
      }
      AtomicReference<Metadata> answered = new AtomicReference<>();
      this.headers = answered;
      WatchGrpc.newStub(server.channel())
          .withInterceptors(
              MetadataUtils.newAttachHeadersInterceptor(headers),
              MetadataUtils.newCaptureMetadataInterceptor(answered, new AtomicReference<>()))
          .watch(this)
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder().setKey(READ.getKey()).setStartRevision(from))
                  .build());
    }

    private final AtomicReference<Metadata> headers;

    WatchResponse next() throws InterruptedException {
      WatchResponse next = responses.poll(20, TimeUnit.SECONDS);
      assertThat(next).as("a response in time").isNotNull();
      return next;
    }

    @Override
    public void onNext(WatchResponse response) {
      String named = headers.get().get(key("quorate-keyspace-group"));
      group.set(Long.parseLong(Objects.requireNonNull(named)));
      responses.add(response);
    }

    @Override
    public void onError(Throwable cause) {
      failure.complete(cause);
    }

    @Override
    public void onCompleted() {}
  }

  private Object commit(RangeResponse found, long group) {
    Part part =
        Part.newBuilder()
            .setKeyspace(NAME)
            .setGroup(group)
            .addSeen(
                Seen.newBuilder()
                    .setKey(READ.getKey())
                    .setRevision(found.getHeader().getRevision())
                    .setCount(found.getCount()))
            .addWrites(put("committed"))
            .build();
    return TransactionsGrpc.newBlockingStub(server.channel())
        .commit(CommitRequest.newBuilder().addParts(part).build());
  }

  private long group() {
    return Long.parseLong(
        Objects.requireNonNull(trailers.get().get(key("quorate-keyspace-group"))));
  }

  private void create() {
    var _ =
        KeyspacesGrpc.newBlockingStub(server.channel())
            .create(CreateKeyspaceRequest.newBuilder().setName(NAME).build());
  }

  private void recreate() {
    var _ =
        KeyspacesGrpc.newBlockingStub(server.channel())
            .drop(DropKeyspaceRequest.newBuilder().setName(NAME).build());
    create();
  }

  private static ExecuteRequest put(OpenResponse session, long number, String value) {
    return ExecuteRequest.newBuilder()
        .setSession(session.getSession())
        .setGroup(session.getGroup())
        .setNumber(number)
        .setLowest(number)
        .setCommand(put(value))
        .build();
  }

  private static RequestOp put(String value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(READ.getKey()).setValue(bytes(value)))
        .build();
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
