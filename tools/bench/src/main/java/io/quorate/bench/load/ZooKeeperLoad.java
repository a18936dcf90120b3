package io.quorate.bench.load;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Latencies;
import io.quorate.client.LoadResult;
import io.quorate.kv.tree.TreeError;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Load with ZooKeeper's protocol. Each connection has a constant number of requests outstanding.
public final class ZooKeeperLoad implements AutoCloseable {
  /// The requests, with their names in ZooKeeper.
  public enum Request {
    create,
    getData,
    setData
  }

  private static final String ROOT = "/bench";
  private static final int NODES = 1_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<ZooKeeperClient> connections = new ArrayList<>();
  private final AtomicInteger created = new AtomicInteger();

  /// Different for each load, so that the nodes that it creates are new.
  private final String run = Long.toString(System.nanoTime(), Character.MAX_RADIX);

  private final Bytes value;

  /// Connects to the servers in turn.
  public ZooKeeperLoad(List<Endpoint> servers, int connections, int valueSize) throws IOException {
    this.value = Bytes.wrap(new byte[valueSize]);
    for (int i = 0; i < connections; i++) {
      // Each session is a write, so the servers get all of them at once.
      this.connections.add(new ZooKeeperClient(servers.get(i % servers.size()), TIMEOUT, 0));
    }
    for (ZooKeeperClient each : this.connections) {
      each.awaitSession();
    }
  }

  /// Creates the nodes that are read and written.
  public void prepare() throws IOException {
    ZooKeeperClient first = connections.getFirst();
    first.send(NodeRequest.create(ROOT, value));
    for (int i = 0; i < NODES; i++) {
      first.send(NodeRequest.create(node(i), value));
    }
    first.flush();
    for (int i = 0; i <= NODES; i++) {
      receive(first);
    }
  }

  private static String node(int number) {
    return ROOT + "/" + number;
  }

  /// Sends requests of one kind to any of the nodes, or creates other nodes.
  ///
  /// @param outstanding on all connections together
  public LoadResult measure(Request request, int outstanding, long total) {
    AtomicLong left = new AtomicLong(total);
    long start = System.nanoTime();
    Executor threads = task -> Thread.ofVirtual().start(task);
    List<CompletableFuture<long[]>> runs =
        connections.stream()
            .map(each ->
                CompletableFuture.supplyAsync(
                    () -> run(each, request, outstanding / connections.size(), left), threads))
            .toList();
    long[] nanos = runs.stream().flatMapToLong(run -> Arrays.stream(run.join())).toArray();
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    Arrays.sort(nanos);
    return new LoadResult(nanos.length, 0, elapsed, latencies(nanos), Map.of());
  }

  private static Latencies latencies(long[] sorted) {
    return new Latencies(
        Duration.ofNanos((long) Arrays.stream(sorted).average().orElse(0)),
        at(sorted, 0.5),
        at(sorted, 0.9),
        at(sorted, 0.99),
        at(sorted, 0.999),
        at(sorted, 1));
  }

  private static Duration at(long[] sorted, double quantile) {
    return Duration.ofNanos(sorted[(int) Math.ceil(quantile * sorted.length) - 1]);
  }

  @Override
  public void close() {
    connections.forEach(ZooKeeperClient::close);
  }

  /// The server answers the requests of a connection in order.
  ///
  /// @return the latencies in nanoseconds
  private long[] run(ZooKeeperClient client, Request request, int window, AtomicLong left) {
    try {
      long[] sentAt = new long[window];
      List<Long> latencies = new ArrayList<>();
      long sent = 0;
      long free = window;
      while (true) {
        for (; free > 0 && left.getAndDecrement() > 0; free--) {
          sentAt[(int) (sent++ % window)] = System.nanoTime();
          client.send(next(request));
        }
        if (latencies.size() == sent) {
          return latencies.stream().mapToLong(Long::longValue).toArray();
        }
        client.flush();
        do {
          receive(client);
          latencies.add(System.nanoTime() - sentAt[latencies.size() % window]);
          free++;
        } while (latencies.size() < sent && client.hasReceived());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("lost the connection to " + client, e);
    }
  }

  private NodeRequest next(Request request) {
    String any = node(ThreadLocalRandom.current().nextInt(NODES));
    return switch (request) {
      case create -> NodeRequest.create(ROOT + "/" + run + "-" + created.getAndIncrement(), value);
      case getData -> NodeRequest.getData(any);
      case setData -> NodeRequest.setData(any, value);
    };
  }

  private static void receive(ZooKeeperClient client) throws IOException {
    NodeReply reply = client.receive();
    if (!reply.is(TreeError.OK) && !reply.is(TreeError.NODE_EXISTS)) {
      throw new IOException("a request failed with error " + reply.error());
    }
  }
}
