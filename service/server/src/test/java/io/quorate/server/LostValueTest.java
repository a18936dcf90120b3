package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.Compare.CompareTarget;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.replica.DescribeResponse;
import io.quorate.api.replica.ReplicaGrpc;
import io.quorate.api.usage.UsageGrpc;
import io.quorate.api.usage.UsageRequest;
import io.quorate.server.base.process.ServerLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server without other members, on whose disk the value of `lost` is damaged.
@Timeout(60)
class LostValueTest {
  private static final ByteString KEY = TestServer.bytes("lost");
  private static final String VALUE = "the value that will be damaged";

  private TestServer server;

  /// That of the last write before the damage. It has compared the value, and is not in a snapshot.
  private long lastRevision;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    Path files = folder.resolve("wal");
    ServerLimits limits = ServerLimits.ofProcess();
    try (TestServer first = TestServer.alone(folder, limits, "--snapshot-count=100")) {
      var _ = first.kv().put(put().setValue(TestServer.bytes(VALUE)).build());
      for (int i = 0; i < 20; i++) {
        first.put("large" + i, 1 << 20);
      }
      first.await("a copy of the keys", () -> stateFiles(files).size() > 1);

      // The next snapshot is due 100 entries after the last one, wherever that was taken.
      first.await(
          "a snapshot with it",
          () -> {
            IntStream.range(0, 50).forEach(i -> first.put("small", i));
            return describe(first).getSnapshotIndex() > first.age().index() + 200;
          });
      lastRevision = first.kv().txn(putIfEqual("decided")).getHeader().getRevision();
    }
    damageValue(files);
    server = TestServer.alone(folder, limits);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static List<Path> stateFiles(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".state")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void damageValue(Path folder) throws IOException {
    for (Path file : stateFiles(folder)) {
      byte[] content = Files.readAllBytes(file);
      int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(VALUE);
      if (at >= 0) {
        content[at] ^= 1;
        Files.write(file, content);
        return;
      }
    }
    throw new AssertionError("the value is in no file");
  }

  private static DescribeResponse describe(TestServer server) {
    return ReplicaGrpc.newBlockingStub(server.channel())
        .describe(DescribeRequest.getDefaultInstance());
  }

  private static PutRequest.Builder put() {
    return PutRequest.newBuilder().setKey(KEY);
  }

  /// Puts a key if `lost` has its value.
  private static TxnRequest putIfEqual(String key) {
    Compare isEqual =
        Compare.newBuilder()
            .setKey(KEY)
            .setTarget(CompareTarget.VALUE)
            .setValue(TestServer.bytes(VALUE))
            .build();
    PutRequest put = PutRequest.newBuilder().setKey(TestServer.bytes(key)).build();
    return TxnRequest.newBuilder()
        .addCompare(isEqual)
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .build();
  }

  private static void assertDataLoss(ThrowingCallable request) {
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(request)
        .satisfies(e -> assertThat(e.getStatus().getCode()).isEqualTo(Code.DATA_LOSS));
  }

  @Test
  void the_space_of_the_value_is_measured_without_reading_it() {
    var request = UsageRequest.newBuilder().setPrefix(KEY).build();

    var usage = UsageGrpc.newBlockingStub(server.channel()).measure(request).next();

    assertThat(usage.getSummary().getRoot().getLiveBytes()).isGreaterThan(VALUE.length());
  }

  @Test
  void a_write_that_depends_on_the_value_does_not_reach_the_log() {
    long applied = describe(server).getAppliedIndex();
    assertDataLoss(() -> server.kv().txn(putIfEqual("other")));
    assertDataLoss(() -> server.kv().put(put().setIgnoreValue(true).build()));
    assertThat(describe(server).getAppliedIndex()).isEqualTo(applied);
  }

  /// Later votes of transactions depend on it.
  @Test
  void a_write_that_has_compared_the_value_is_repeated_by_a_restart() {
    RangeRequest decided = RangeRequest.newBuilder().setKey(TestServer.bytes("decided")).build();
    var found = server.kv().range(decided);
    assertThat(found.getHeader().getRevision()).isEqualTo(lastRevision);
    assertThat(found.getKvsList()).hasSize(1);
  }

  @Test
  void a_write_that_would_only_return_the_value_is_executed() {
    assertDataLoss(() -> server.kv().put(put().setPrevKv(true).build()));
    var found = server.kv().range(RangeRequest.newBuilder().setKey(KEY).build());
    assertThat(found.getKvs(0).getVersion()).isEqualTo(2);
  }

  @Test
  void only_the_watcher_that_needs_the_value_ends() throws InterruptedException {
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(server.channel()).watch(observer(responses));
    requests.onNext(watch(WatchCreateRequest.newBuilder().setKey(KEY).setWatchId(1)));
    requests.onNext(
        watch(
            WatchCreateRequest.newBuilder()
                .setKey(KEY)
                .setWatchId(2)
                .setStartRevision(server.revisionAfter(1))));
    assertThat(next(responses).getCreated()).isTrue();
    assertThat(next(responses).getCreated()).isTrue();
    WatchResponse ended = next(responses);
    assertThat(ended.getWatchId()).isEqualTo(2);
    assertThat(ended.getCanceled()).isTrue();
    assertThat(ended.getCancelReason()).contains("damaged on the disk of this member");
    var _ = server.kv().put(put().build());
    assertThat(next(responses).getEventsCount()).isEqualTo(1);
  }

  private static WatchRequest watch(WatchCreateRequest.Builder request) {
    return WatchRequest.newBuilder().setCreateRequest(request).build();
  }

  private static WatchResponse next(BlockingQueue<WatchResponse> responses)
      throws InterruptedException {
    WatchResponse response = responses.poll(20, TimeUnit.SECONDS);
    assertThat(response).as("a response in time").isNotNull();
    return response;
  }

  private static StreamObserver<WatchResponse> observer(BlockingQueue<WatchResponse> responses) {
    return new StreamObserver<>() {
      @Override
      public void onNext(WatchResponse response) {
        responses.add(response);
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }
}
