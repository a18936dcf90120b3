package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.server.base.process.ServerLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each response is larger than the account for responses, and all together are several times the
/// account for clients.
@Timeout(120)
class ConcurrentResponsesTest {
  private static final int KEYS = 40;
  private static final int VALUE_BYTES = 50_000;
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

  private static final ServerLimits BOUNDS =
      new ServerLimits(
          Duration.ofSeconds(60),
          STALL_TIMEOUT,
          1000,
          600,
          600,
          Long.MAX_VALUE,
          MemoryTable.ofHeap(1L << 30)
              .with(Share.CLIENTS, 12 << 20)
              .with(Share.RESPONSES, 1 << 20));

  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(TestServer.bytes("v"))
          .setRangeEnd(TestServer.bytes("w"))
          .build();

  private static final String RANGE = "{\"key\":\"dg==\",\"range_end\":\"dw==\"}";

  @TempDir private Path folder;
  private TestServer server;

  @BeforeEach
  void start() {
    server = TestServer.alone(folder, BOUNDS);
    for (int i = 0; i < KEYS; i++) {
      server.put("v" + i, VALUE_BYTES);
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(server.channel());
  }

  private int streamedKeys() {
    int keys = 0;
    for (var parts = kv().rangeStream(ALL); parts.hasNext(); ) {
      keys += parts.next().getRangeResponse().getKvsCount();
    }
    return keys;
  }

  private int keysOfTxn(boolean writes) {
    TxnRequest.Builder txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(ALL));
    if (writes) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(TestServer.bytes("x"));
    }
    return kv().txn(txn.build()).getResponses(0).getResponseRange().getKvsCount();
  }

  private int keysInJson(String method, String request) {
    String body = server.post("/v3/kv/" + method, request).body();
    assertThat(body).containsPattern("\"count\":\"%d\"[}\\]]+$".formatted(KEYS));
    return body.split("\"mod_revision\"", -1).length - 1;
  }

  @Test
  void concurrent_long_responses_of_all_kinds_are_complete() throws Exception {
    List<Callable<Integer>> kinds =
        List.of(
            () -> kv().range(ALL).getKvsCount(),
            this::streamedKeys,
            () -> keysOfTxn(false),
            () -> keysOfTxn(true),
            () -> keysInJson("range", RANGE),
            () -> keysInJson("txn", "{\"success\":[{\"request_range\":%s}]}".formatted(RANGE)));
    List<Callable<Integer>> calls =
        Collections.nCopies(8, kinds).stream().flatMap(List::stream).toList();

    try (ExecutorService threads = Executors.newFixedThreadPool(calls.size())) {
      for (Future<Integer> keys : threads.invokeAll(calls)) {
        assertThat(keys.get()).isEqualTo(KEYS);
      }
    }
  }

  /// Their connection stays open for longer than this test may take.
  @Test
  void calls_that_do_not_read_delay_the_others_only_briefly() throws Exception {
    ManagedChannel stalled = server.newChannel();
    try {
      List<CompletableFuture<?>> begun = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        begun.add(callWithoutReading(stalled));
      }
      begun.forEach(CompletableFuture::join);

      for (int i = 0; i < 5; i++) {
        assertThat(kv().range(ALL).getKvsCount()).isEqualTo(KEYS);
      }
    } finally {
      var _ = stalled.shutdownNow();
    }
  }

  /// The response is longer than the window of the stream.
  private static CompletableFuture<?> callWithoutReading(ManagedChannel channel) {
    CompletableFuture<?> begun = new CompletableFuture<>();
    ClientCall<RangeRequest, RangeStreamResponse> call =
        channel.newCall(KVGrpc.getRangeStreamMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            begun.complete(null);
          }
        },
        new Metadata());
    call.sendMessage(ALL);
    call.halfClose();
    return begun;
  }
}
