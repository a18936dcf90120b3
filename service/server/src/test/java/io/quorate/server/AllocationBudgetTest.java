package io.quorate.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.KVGrpc.KVFutureStub;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.runtime.Consistency;
import io.quorate.testsupport.CostBudget;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Measures the heap that three servers allocate for a request, from its socket to their logs.
///
/// Each turn of a node's loop allocates, too, and the number of turns depends on the machine. So
/// requests reach the node in batches of a fixed size. Each server gets one batch, so it does not
/// matter which of them leads. The test runs alone because it takes all new threads for those of
/// its servers.
@Isolated
@SlowTest
class AllocationBudgetTest {
  private static final int MEMBERS = 3;
  private static final int BATCH = 250;
  private static final int PASSES = 4;
  private static final int TIMEOUT_SECONDS = 60;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final String CLIENT_THREADS = "grpc-";

  private interface Call {
    Future<?> send(KVFutureStub kv, ByteString key);
  }

  private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
  private final List<TestServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(TestServer::close);
  }

  @Test
  void puts_and_linearizable_reads_allocate_within_their_budgets(@TempDir Path folder)
      throws Exception {
    start(folder);

    double perPut = bytesPerRequest(AllocationBudgetTest::put);
    double perRead = bytesPerRequest(AllocationBudgetTest::read);

    assertAll(
        () -> CostBudget.ALLOCATED_BYTES_PER_PUT.check(perPut),
        () -> CostBudget.ALLOCATED_BYTES_PER_READ.check(perRead));
  }

  /// Heartbeats are rare, so that a slow run does not allocate more.
  private void start(Path folder) {
    List<Integer> ports = FreePorts.find(MEMBERS);
    for (int i = 0; i < MEMBERS; i++) {
      servers.add(
          TestServer.member(
              i,
              ports,
              folder.resolve("n" + i),
              "--heartbeat-interval=400",
              "--election-timeout=2000"));
    }
    servers.forEach(each -> each.await("a leader", each.server().ready()::isDone));
  }

  private static Future<?> put(KVFutureStub kv, ByteString key) {
    return kv.put(PutRequest.newBuilder().setKey(key).setValue(VALUE).build());
  }

  private static Future<?> read(KVFutureStub kv, ByteString key) {
    return kv.range(RangeRequest.newBuilder().setKey(key).build());
  }

  /// The lowest of some passes. The first one also loads classes and fills pools.
  private double bytesPerRequest(Call call) throws Exception {
    long least = Long.MAX_VALUE;
    for (int pass = 0; pass < PASSES; pass++) {
      Map<Thread, Long> before = allocated();
      for (TestServer server : servers) {
        sendBatch(server, call);
      }
      for (TestServer server : servers) {
        // A linearizable read waits until this server has applied all puts.
        assertThat(server.kv().range(RangeRequest.newBuilder().setKey(key(0)).build()).getCount())
            .isOne();
      }
      least = Math.min(least, allocatedSince(before));
    }
    return (double) least / (MEMBERS * BATCH);
  }

  /// Holds the node's thread until all requests wait for it.
  private static void sendBatch(TestServer server, Call call) throws Exception {
    KVFutureStub kv = KVGrpc.newFutureStub(server.channel());
    List<Future<?>> responses = new ArrayList<>();
    CompletableFuture<Void> held = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try {
      var _ =
          server
              .server()
              .core()
              .cluster()
              .query(Consistency.SERIALIZABLE, _ -> held.complete(null) && released.join());
      held.get(TIMEOUT_SECONDS, SECONDS);
      for (int i = 0; i < BATCH; i++) {
        responses.add(call.send(kv, key(i)));
      }
      // The server rejects an empty key without its node, after the earlier requests of the
      // connection.
      assertThatThrownBy(() -> server.put("", 0)).hasMessageContaining("key is not provided");
    } finally {
      released.complete(true);
    }
    for (Future<?> response : responses) {
      response.get(TIMEOUT_SECONDS, SECONDS);
    }
  }

  private static ByteString key(int number) {
    return TestServer.bytes("key-" + number);
  }

  /// A thread that has just ended has the count -1.
  private long allocatedSince(Map<Thread, Long> before) {
    return allocated().entrySet().stream()
        .mapToLong(each -> Math.max(0, each.getValue() - before.getOrDefault(each.getKey(), 0L)))
        .sum();
  }

  /// The bytes that each thread of the servers has allocated since its start.
  private Map<Thread, Long> allocated() {
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    return Thread.getAllStackTraces().keySet().stream()
        .filter(
            each -> !earlierThreads.contains(each) && !each.getName().startsWith(CLIENT_THREADS))
        .collect(
            Collectors.toMap(
                each -> each, each -> threads.getThreadAllocatedBytes(each.threadId())));
  }
}
