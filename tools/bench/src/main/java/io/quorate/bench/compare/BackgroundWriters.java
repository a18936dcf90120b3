package io.quorate.bench.compare;

import io.quorate.bench.load.LoadLoop;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Clients that write continuously: with a short pause after a success, and an immediate retry
/// after a failure.
final class BackgroundWriters implements AutoCloseable {
  private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();

  /// Rejections arrive immediately. Without a pause, retries would keep a processor busy.
  private static final long RETRY_NANOS = Duration.ofMillis(1).toNanos();

  private static final int PUTS_BEFORE = 10;

  private final List<EtcdClient> clients = new ArrayList<>();
  private final AtomicLong acknowledged = new AtomicLong();
  private volatile Optional<Watch> watch = Optional.empty();
  private final LoadLoop loop;

  /// Waits for the first acknowledged put that was sent after a moment.
  private record Watch(long sinceNanos, CompletableFuture<Long> acknowledgedNanos) {}

  private BackgroundWriters(List<ServerProcess> nodes, int count, Duration deadline) {
    List<BooleanSupplier> writers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      EtcdClient client = EtcdClient.of(nodes.get(i % nodes.size()).endpoint(), deadline);
      clients.add(client);
      Bytes key = Bytes.utf8("failover/" + i);
      writers.add(() -> client.put(key, key) instanceof Outcome.Done<?>);
    }
    this.loop = LoadLoop.closed(writers, this::ended);
  }

  /// Starts clients on these nodes and waits until their writes succeed.
  ///
  /// @param deadline of each put
  static BackgroundWriters on(List<ServerProcess> nodes, int count, Duration deadline) {
    BackgroundWriters load = new BackgroundWriters(nodes, count, deadline);
    LocalCluster.await(
        "successful writes",
        () ->
            Optional.of(load.acknowledged.get())
                .filter(done -> done >= (long) PUTS_BEFORE * count));
    return load;
  }

  private void ended(long sentNanos, boolean isDone) {
    if (isDone) {
      long nowNanos = System.nanoTime();
      watch
          .filter(each -> sentNanos - each.sinceNanos >= 0)
          .ifPresent(each -> each.acknowledgedNanos.complete(nowNanos));
      acknowledged.incrementAndGet();
    }
    LockSupport.parkNanos(isDone ? PAUSE_NANOS : RETRY_NANOS);
  }

  /// The time at which the first put that is sent from now on is acknowledged.
  long acknowledgedNanosOfNext() {
    Watch next = new Watch(System.nanoTime(), new CompletableFuture<>());
    watch = Optional.of(next);
    return LocalCluster.await(
        "the next acknowledged put",
        () -> Optional.ofNullable(next.acknowledgedNanos.getNow(null)));
  }

  @Override
  public void close() {
    loop.stop();
    clients.forEach(EtcdClient::close);
  }
}
