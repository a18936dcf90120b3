package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static io.quorate.server.PlacedCluster.key;
import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.bytes.system.Age;
import io.quorate.client.EtcdClient;
import io.quorate.client.connection.Channels;
import io.quorate.testsupport.AgeSeed;
import io.quorate.testsupport.SlowTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Clients call member 0, which has no replica of their keyspace.
@SlowTest
@Timeout(120)
class ForwardingTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(bytes("k")).setValue(bytes("v")).build();
  private static final RangeRequest READ =
      RangeRequest.newBuilder().setKey(bytes("k")).setRangeEnd(bytes("l")).build();
  private static final WatchRequest WATCH =
      WatchRequest.newBuilder()
          .setCreateRequest(
              WatchCreateRequest.newBuilder()
                  .setKey(bytes("k"))
                  .setRangeEnd(bytes("l"))
                  .setStartRevision(Age.of(AgeSeed.ofCaller()).revision() + 1))
          .build();

  private static PlacedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new PlacedCluster(3, folder);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /// Sends one request of a stream, and ends the requests.
  private static <Q, A> Iterator<A> stream(
      Channel channel, MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.blockingServerStreamingCall(
        channel, method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT), request);
  }

  private static HttpResponse<String> post(int member, String keyspace, String path, String body)
      throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(
          HttpRequest.newBuilder(URI.create("http://" + cluster.endpoint(member) + path))
              .header("quorate-keyspace", keyspace)
              .POST(BodyPublishers.ofString(body))
              .build(),
          BodyHandlers.ofString());
    }
  }

  private static StatusRuntimeException failure(Runnable call) {
    return catchThrowableOfType(StatusRuntimeException.class, call::run);
  }

  private static LockRequest lockRequest(Channel channel) {
    long lease =
        LeaseGrpc.newBlockingStub(channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
            .getID();
    return LockRequest.newBuilder().setName(bytes("k")).setLease(lease).build();
  }

  @Test
  void a_removed_member_sends_its_clients_away_before_its_peers_ignore_it(@TempDir Path folder) {
    try (PlacedCluster own = new PlacedCluster(3, folder);
        EtcdClient operator = EtcdClient.of(own.endpoint(1), TIMEOUT)) {
      own.create("stays", 1, 2);
      var watch = stream(own.channel(0, "stays"), WatchGrpc.getWatchMethod(), WATCH);
      assertThat(watch.next().getCreated()).isTrue();

      var _ =
          operator.callAsync(
              ClusterGrpc.getMemberRemoveMethod(),
              MemberRemoveRequest.newBuilder().setID(own.ids(0).first().value()).build());
      assertThat(failure(watch::next)).hasMessageContaining("server stopped");
      assertThat(own.server(0).server().removal()).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void a_stopping_member_sends_its_clients_away_in_turn(@TempDir Path folder) throws Exception {
    List<ManagedChannel> clients = new ArrayList<>();
    try (PlacedCluster own = new PlacedCluster(3, folder)) {
      CountDownLatch connected = new CountDownLatch(60);
      for (int i = 0; i < 60; i++) {
        ManagedChannel client =
            Channels.to("127.0.0.1:" + own.endpoint(0).port()).usePlaintext().build();
        clients.add(client);
        var _ =
            KVGrpc.newBlockingStub(client)
                .range(RangeRequest.newBuilder().setKey(bytes("k")).build());
        client.notifyWhenStateChanged(ConnectivityState.READY, connected::countDown);
      }
      long begun = System.nanoTime();
      var stopped =
          CompletableFuture.runAsync(own.server(0).server()::close, Thread::startVirtualThread);
      assertThat(connected.await(1, TimeUnit.MINUTES)).isTrue();
      assertThat(Duration.ofNanos(System.nanoTime() - begun))
          .isGreaterThan(Duration.ofMillis(59 * 25));
      stopped.join();
    } finally {
      clients.forEach(ManagedChannel::shutdownNow);
    }
  }

  @Test
  void a_stopping_member_ends_its_streams_in_turn(@TempDir Path folder) throws Exception {
    try (PlacedCluster own = new PlacedCluster(3, folder)) {
      ManagedChannel client =
          Channels.to("127.0.0.1:" + own.endpoint(0).port()).usePlaintext().build();
      try {
        CountDownLatch created = new CountDownLatch(300);
        CountDownLatch ended = new CountDownLatch(300);
        for (int i = 0; i < 300; i++) {
          watch(client, created, ended);
        }
        assertThat(created.await(1, TimeUnit.MINUTES)).isTrue();
        long begun = System.nanoTime();

        var stopped =
            CompletableFuture.runAsync(own.server(0).server()::close, Thread::startVirtualThread);

        assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
            .isGreaterThan(Duration.ofMillis(290 * 5));
        stopped.join();
      } finally {
        client.shutdownNow();
      }
    }
  }

  private static void watch(ManagedChannel client, CountDownLatch created, CountDownLatch ended) {
    StreamObserver<WatchResponse> responses =
        new StreamObserver<>() {
          @Override
          public void onNext(WatchResponse response) {
            created.countDown();
          }

          @Override
          public void onError(Throwable error) {
            ended.countDown();
          }

          @Override
          public void onCompleted() {}
        };
    WatchGrpc.newStub(client)
        .watch(responses)
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k")))
                .build());
  }

  @Test
  void metadata_and_errors_pass_in_both_directions() {
    cluster.create("meta", 1);
    AtomicReference<Metadata> trailers = new AtomicReference<>();
    var capture = MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers);
    var _ = cluster.kv(0, "meta", "quorate-session", "new").withInterceptors(capture).put(PUT);
    String token = trailers.get().get(key("quorate-session"));

    var inSession =
        cluster.kv(
            0,
            "meta",
            "quorate-session",
            token,
            "quorate-consistency",
            "causal",
            "quorate-keyspace-history",
            "name");
    assertThat(inSession.withInterceptors(capture).range(READ).getCount()).isOne();
    assertThat(trailers.get().keys())
        .contains(
            "quorate-session",
            "quorate-keyspace-group",
            "quorate-keyspace-history",
            "quorate-lag-entries");

    var refusal = failure(() -> cluster.kv(0, "meta").put(PUT.toBuilder().setLease(7).build()));
    assertThat(refusal).hasMessage("NOT_FOUND: etcdserver: requested lease not found");
    assertThat(refusal.getTrailers().get(key("quorate-executed"))).isEqualTo("no");
    assertThatThrownBy(() ->
            stream(
                    cluster.channel(0, "meta", "quorate-keyspace-group", "5"),
                    WatchGrpc.getWatchMethod(),
                    WATCH)
                .next())
        .hasMessageContaining("with group 5 was dropped");
  }

  @Test
  void responses_of_many_windows_arrive_as_ranges_json_watches_and_backups() throws Exception {
    cluster.create("long", 1);
    for (int i = 0; i < 10; i++) {
      var _ =
          cluster
              .kv(0, "long")
              .put(
                  PUT.toBuilder()
                      .setKey(bytes("k" + i))
                      .setValue(bytes(("" + i).repeat(200_000)))
                      .build());
    }
    RangeResponse all = cluster.kv(1, "long").range(READ);
    assertThat(cluster.kv(0, "long").range(READ).equals(all)).isTrue();

    String json = "{\"key\":\"aw==\",\"range_end\":\"bA==\"}";
    String text = post(0, "long", "/v3/kv/range", json).body();
    assertThat(text.length()).isGreaterThan(2_000_000);
    assertThat(text.equals(post(1, "long", "/v3/kv/range", json).body())).isTrue();

    var watch = stream(cluster.channel(0, "long"), WatchGrpc.getWatchMethod(), WATCH);
    List<Object> watched = new ArrayList<>();
    while (watched.size() < 10) {
      watch.next().getEventsList().forEach(event -> watched.add(event.getKv()));
    }
    assertThat(watched.equals(all.getKvsList())).isTrue();

    try (EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      ByteArrayOutputStream backup = new ByteArrayOutputStream();
      client.inKeyspace("long").backup(backup);
      assertThat(backup.size()).isGreaterThan(2_000_000);
    }
  }

  @Test
  void a_json_stream_renews_a_lease_and_ends() throws Exception {
    cluster.create("json", 2);
    assertThat(post(0, "json", "/v3/lease/grant", "{\"ID\":5,\"TTL\":600}").statusCode())
        .isEqualTo(200);
    assertThat(post(0, "json", "/v3/lease/keepalive", "{\"ID\":5}{\"ID\":5}").body().lines())
        .hasSize(2)
        .allMatch(line -> line.contains("\"TTL\":\"600\""));
  }

  /// An election without a leader has no answer, so the response never begins.
  @Test
  void json_streams_end_if_their_clients_leave_before_the_first_answer(@TempDir Path folder)
      throws IOException {
    String json = "{\"name\":\"YQ==\"}";
    String whole = "Content-Length: %d\r\n\r\n%s".formatted(json.length(), json);
    String open = "Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n".formatted(json.length(), json);
    String held = "quorate_memory_bytes{account=\"clients\"}";
    int callBytes = 8000;
    try (PlacedCluster own = new PlacedCluster(3, folder)) {
      own.create("left", 1);
      TestServer replica = own.server(1);
      int port = own.endpoint(0).port();

      try (Socket _ = observe(port, whole, false);
          Socket _ = observe(port, whole, true);
          Socket _ = observe(port, open, false);
          Socket _ = observe(port, open, true)) {
        replica.await("four observers", () -> replica.metric(held) > 4 * callBytes);
      }

      replica.await("the end of all observers", () -> replica.metric(held) < callBytes);
    }
  }

  /// @param resets whether closing the socket resets the connection
  private static Socket observe(int port, String endOfRequest, boolean resets) throws IOException {
    String head = "POST /v3/election/observe HTTP/1.1\r\nHost: a\r\nquorate-keyspace: left\r\n";
    Socket client = new Socket("127.0.0.1", port);
    client.setSoLinger(resets, 0);
    client.getOutputStream().write((head + endOfRequest).getBytes(StandardCharsets.US_ASCII));
    return client;
  }

  @Test
  void a_lock_call_leaves_the_queue_at_its_deadline() {
    cluster.create("lock", 1);
    Channel channel = cluster.channel(0, "lock");
    var _ = LockGrpc.newBlockingStub(channel).lock(lockRequest(channel));
    LockRequest second = lockRequest(channel);
    assertThatThrownBy(() ->
            LockGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(1)).lock(second))
        .hasMessageMatching("(?s)(DEADLINE_EXCEEDED|CANCELLED).*");
    cluster.server(0).await("one key", () -> cluster.kv(0, "lock").range(READ).getCount() == 1);
  }

  @Test
  void the_java_client_goes_to_a_replica_that_it_was_not_given() {
    cluster.create("direct", 2);
    TestServer given = cluster.server(0);
    try (EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      BooleanSupplier readsDirectly =
          () -> {
            double before = given.metric("quorate_forwarded_calls_total");
            var _ = client.inKeyspace("direct").leases();
            return given.metric("quorate_forwarded_calls_total") == before;
          };
      assertThat(readsDirectly.getAsBoolean()).isFalse();
      given.await("a direct read", readsDirectly);
    }
  }

  @Test
  void the_replica_checks_the_rights_of_the_caller(@TempDir Path folder) {
    try (PlacedCluster own = new PlacedCluster(2, folder)) {
      own.create("secret", 1);
      var auth = AuthGrpc.newBlockingStub(own.server(0).channel());
      for (String user : List.of("root", "ann")) {
        var _ =
            auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword("p").build());
      }
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
      Function<String, String> login =
          user ->
              auth.authenticate(
                      AuthenticateRequest.newBuilder().setName(user).setPassword("p").build())
                  .getToken();

      var _ = own.kv(0, "secret", "token", login.apply("root")).put(PUT);
      assertThatThrownBy(() -> own.kv(0, "secret", "token", login.apply("ann")).range(READ))
          .hasMessageContaining("permission denied");
      assertThatThrownBy(() -> own.kv(0, "secret").range(READ))
          .hasMessageContaining("user name is empty");
    }
  }

  @Test
  void a_dead_replica_is_avoided_and_its_watch_continues(@TempDir Path folder) {
    try (PlacedCluster own = new PlacedCluster(3, folder)) {
      own.create("pair", 1, 2);
      var _ = own.kv(0, "pair", "hasleader", "true").put(PUT);
      var watch = stream(own.channel(0, "pair"), WatchGrpc.getWatchMethod(), WATCH);
      long serving = watch.next().getHeader().getMemberId();
      int dead = own.kv(1, "pair").range(READ).getHeader().getMemberId() == serving ? 1 : 2;
      var _ = own.kv(3 - dead, "pair").range(READ);
      own.kill(dead);

      RangeRequest local = READ.toBuilder().setSerializable(true).build();
      assertThat(own.kv(0, "pair").range(local).getCount()).isOne();
      own.restart(dead);
      long revision = own.kv(0, "pair").put(PUT).getHeader().getRevision();
      List<Long> watched = new ArrayList<>();
      while (!watched.contains(revision)) {
        watch.next().getEventsList().forEach(event -> watched.add(event.getKv().getModRevision()));
      }
      assertThat(watched).containsExactly(revision - 1, revision);
    }
  }
}
