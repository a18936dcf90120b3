package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.Young;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client that knows nothing of keyspaces, at the address of the keyspace `events`.
class KeyspaceAddressTest {
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(bytes("k")).build();
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(bytes("k")).build();

  private final String address = "127.0.0.1:" + FreePorts.find(1).getFirst();
  private final ManagedChannel events =
      Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();

  @TempDir private Path folder;

  private TestServer server;

  @BeforeEach
  void start() {
    server =
        TestServer.alone(
            folder.resolve("a"),
            TestServer.TIGHT,
            "--listen-keyspace-urls=events=http://" + address);
  }

  @AfterEach
  void stop() {
    events.shutdownNow();
    server.close();
  }

  private void createAndPut() {
    var _ =
        KeyspacesGrpc.newBlockingStub(server.channel())
            .create(CreateKeyspaceRequest.newBuilder().setName("events").build());
    var _ = KVGrpc.newBlockingStub(events).put(PUT);
  }

  @Test
  void calls_streams_and_json_use_the_keyspace() throws Exception {
    createAndPut();
    assertThat(KVGrpc.newBlockingStub(events).range(GET).getCount()).isOne();
    assertThat(server.kv().range(GET).getCount()).isZero();

    var watch = WatchGrpc.newBlockingV2Stub(events).withDeadlineAfter(20, TimeUnit.SECONDS).watch();
    watch.write(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(bytes("k"))
                    .setStartRevision(server.revisionAfter(1)))
            .build());
    assertThat(watch.read().getCreated()).isTrue();
    assertThat(watch.read().getEventsCount()).isOne();

    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest range =
          HttpRequest.newBuilder(URI.create("http://" + address + "/v3/kv/range"))
              .POST(BodyPublishers.ofString("{\"key\":\"aw==\"}"))
              .build();
      assertThat(client.send(range, BodyHandlers.ofString()).body()).contains("\"count\":\"1\"");
    }
  }

  /// Scripts compact at the revision that the status reports.
  @Test
  void status_and_hashes_are_those_of_the_keyspace() {
    createAndPut();
    var ofEvents = MaintenanceGrpc.newBlockingStub(events);
    var ofDefault = MaintenanceGrpc.newBlockingStub(server.channel());
    assertThat(ofEvents.status(StatusRequest.getDefaultInstance()).getHeader().getRevision())
        .isEqualTo(server.revisionAfter(1));
    assertThat(ofDefault.status(StatusRequest.getDefaultInstance()).getHeader().getRevision())
        .isEqualTo(server.revisionAfter(0));
    assertThat(ofEvents.hashKV(HashKVRequest.getDefaultInstance()).getHash())
        .isEqualTo(ofEvents.hash(HashRequest.getDefaultInstance()).getHash())
        .isNotEqualTo(ofDefault.hashKV(HashKVRequest.getDefaultInstance()).getHash());
  }

  @Test
  void a_call_cannot_name_another_keyspace() {
    createAndPut();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), "default");
    var kv =
        KVGrpc.newBlockingStub(events)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    assertThatThrownBy(() -> kv.range(GET))
        .hasMessageStartingWith(
            "PERMISSION_DENIED: quorate: this address serves only keyspace 'events'");
    assertThatThrownBy(() ->
            KeyspacesGrpc.newBlockingStub(events)
                .create(CreateKeyspaceRequest.newBuilder().setName("other").build()))
        .hasMessageContaining("concerns more than keyspace");
  }

  @Test
  void the_first_stream_creates_the_keyspace() throws Exception {
    var watch = WatchGrpc.newBlockingV2Stub(events).withDeadlineAfter(20, TimeUnit.SECONDS).watch();
    watch.write(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k")))
            .build());
    assertThat(watch.read().getCreated()).isTrue();
  }

  @Test
  void a_keyspace_without_an_address_is_not_created() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER), "other");
    var kv =
        KVGrpc.newBlockingStub(server.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    assertThatThrownBy(() -> kv.put(PUT))
        .hasMessage("NOT_FOUND: quorate: keyspace 'other' does not exist");
  }

  @Test
  void the_first_calls_create_the_keyspace() throws Exception {
    var kv = KVGrpc.newFutureStub(events);
    for (var put : List.of(kv.put(PUT), kv.put(PUT), kv.put(PUT))) {
      var _ = put.get();
    }
    assertThat(kv.range(GET).get().getKvs(0).getVersion()).isEqualTo(3);
    assertThat(server.kv().range(GET).getCount()).isZero();
  }

  @Test
  @Young("no data directory may exist")
  void an_invalid_name_is_refused_at_the_start() {
    assertThatThrownBy(() ->
            TestServer.alone(
                folder.resolve("b"),
                TestServer.TIGHT,
                "--listen-keyspace-urls=Events=http://127.0.0.1:1"))
        .hasMessageContaining("invalid keyspace name 'Events'");
    assertThat(folder.resolve("b")).doesNotExist();
  }
}
