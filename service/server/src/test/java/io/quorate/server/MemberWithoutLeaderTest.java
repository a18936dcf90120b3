package io.quorate.server;

import static io.quorate.server.TestServer.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.observation.ObservationsGrpc;
import io.quorate.api.observation.WatchObservationsRequest;
import io.quorate.api.usage.UsageGrpc;
import io.quorate.api.usage.UsageRequest;
import io.quorate.backup.EtcdBackup;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What an operator needs most when a cluster has lost its majority.
@Timeout(20)
class MemberWithoutLeaderTest {
  private static TestServer server;

  @TempDir private Path folder;

  @BeforeAll
  static void start(@TempDir Path data) {
    server = TestServer.withoutQuorum(data, TestServer.TIGHT);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void it_shows_its_events() {
    assertThat(
            ObservationsGrpc.newBlockingStub(server.channel())
                .watch(WatchObservationsRequest.getDefaultInstance())
                .hasNext())
        .isTrue();
  }

  @Test
  void it_measures_its_space() {
    var usage = UsageGrpc.newBlockingStub(server.channel());
    assertThat(usage.measure(UsageRequest.getDefaultInstance()).next().hasSummary()).isTrue();
  }

  @Test
  void it_begins_watches() throws InterruptedException {
    assertThat(Objects.requireNonNull(watch(new Metadata()).poll(15, TimeUnit.SECONDS)))
        .isInstanceOfSatisfying(
            WatchResponse.class,
            created -> assertThat(created.getCreated() && !created.getCanceled()).isTrue());
  }

  @Test
  void it_ends_watches_that_require_a_leader() throws InterruptedException {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    BlockingQueue<Object> answers = watch(headers);
    Object last = Objects.requireNonNull(answers.poll(15, TimeUnit.SECONDS));
    if (last instanceof WatchResponse) {
      last = Objects.requireNonNull(answers.poll(15, TimeUnit.SECONDS));
    }
    assertThat(last)
        .hasToString("io.grpc.StatusRuntimeException: UNAVAILABLE: etcdserver: no leader");
  }

  @Test
  void it_ends_watches_of_the_json_gateway_that_require_a_leader() throws Exception {
    HttpRequest watch =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:%d/v3/watch".formatted(server.port())))
            .header("Grpc-Metadata-hasleader", "true")
            .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"aw==\"}}"))
            .build();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertThat(http.send(watch, HttpResponse.BodyHandlers.ofString()).body())
          .contains("etcdserver: no leader");
    }
  }

  private static BlockingQueue<Object> watch(Metadata headers) {
    BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(server.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    answers.add(response);
                  }

                  @Override
                  public void onError(Throwable cause) {
                    answers.add(cause);
                  }

                  @Override
                  public void onCompleted() {}
                });
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("a")))
            .build());
    return answers;
  }

  @Test
  void it_saves_a_backup_that_may_be_behind() throws IOException {
    Path file = folder.resolve("backup.db");
    try (OutputStream out = Files.newOutputStream(file)) {
      Iterator<SnapshotResponse> parts =
          MaintenanceGrpc.newBlockingStub(server.channel())
              .snapshot(SnapshotRequest.getDefaultInstance());
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
    try (EtcdBackup backup = EtcdBackup.open(file)) {
      assertThat(backup.mayBeBehind()).isTrue();
    }
  }
}
