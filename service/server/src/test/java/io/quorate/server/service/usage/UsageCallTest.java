package io.quorate.server.service.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.usage.UsageRequest;
import io.quorate.api.usage.UsageResponse;
import io.quorate.server.TestServer;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.base.rpc.Answers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The test is the call's client, and runs the long read on its own thread.
@Timeout(60)
class UsageCallTest implements Answers<UsageResponse> {
  private static TestServer server;

  private final List<String> received = new ArrayList<>();
  private final CompletableFuture<Runnable> longRead = new CompletableFuture<>();
  private final UsageCall call =
      new UsageCall(
          server.keyspaces().find("default").orElseThrow(), longRead::complete, this, this);
  private Runnable onResponse = () -> {};
  private boolean isReady = true;

  @BeforeAll
  static void start(@TempDir Path folder) {
    server = TestServer.alone(folder, ServerLimits.ofProcess(), "--max-txn-ops=1000");
    for (int batch = 0; batch < 25; batch++) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < 1000; i++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFromUtf8(batch + "/" + i));
      }
      var _ = KVGrpc.newBlockingStub(server.channel()).txn(txn.build());
    }
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private List<String> measure() {
    call.request(UsageRequest.getDefaultInstance(), () -> {});
    longRead.join().run();
    return received;
  }

  @Test
  void progress_precedes_the_summary() {
    assertThat(measure()).containsExactly("10000 of 25000", "20000 of 25000", "25000 keys", "OK");
  }

  @Test
  void a_client_that_does_not_read_gets_only_the_summary() {
    isReady = false;
    assertThat(measure()).containsExactly("25000 keys", "OK");
  }

  @Test
  void a_cancelled_call_sends_nothing_more() {
    onResponse = call::cancel;
    assertThat(measure()).containsExactly("10000 of 25000");
  }

  @Test
  void a_call_that_the_server_ends_fails_once() {
    onResponse = () -> call.fail(Status.UNAVAILABLE);
    assertThat(measure()).containsExactly("10000 of 25000", "UNAVAILABLE");
  }

  @Test
  void an_invalid_request_is_refused() {
    call.request(UsageRequest.newBuilder().setLimit(-1).build(), () -> {});
    assertThat(received).containsExactly("INVALID_ARGUMENT");
  }

  @Test
  void a_call_without_a_request_ends() {
    call.end();
    assertThat(received).containsExactly("INVALID_ARGUMENT");
  }

  @Override
  public boolean isReady() {
    return isReady;
  }

  @Override
  public void send(UsageResponse response) {
    received.add(
        response.hasSummary()
            ? response.getSummary().getRoot().getKeys() + " keys"
            : response.getVisitedKeys() + " of " + response.getTotalKeys());
    onResponse.run();
  }

  @Override
  public void end() {
    received.add("OK");
  }

  @Override
  public void fail(Status status) {
    received.add(status.getCode().name());
  }
}
