package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.mvcc.Event;
import io.quorate.client.wire.WatchLoadResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Measures how fast a cluster delivers changes: all watchers watch the same prefix, and each put
/// is an event for each of them.
///
/// @deprecated internal to `quorate bench`; run that command
@API(status = DEPRECATED)
@Deprecated
public final class WatchLoad implements AutoCloseable {
  private static final int HIGHEST_SECONDS = 3600;

  private static final MethodDescriptor<WatchRequest, WatchLoadResponse> METHOD =
      WatchGrpc.getWatchMethod().toBuilder(
              WatchGrpc.getWatchMethod().getRequestMarshaller(), WatchLoadResponse.MARSHALLER)
          .build();

  /// @param connections each has one stream with an equal part of the watchers
  /// @param writers how many puts are under way at the same time
  /// @param timeout for everything together
  public record Plan(
      List<Endpoint> endpoints,
      int connections,
      int watchers,
      int puts,
      int writers,
      int valueSize,
      Duration timeout) {
    public Plan {
      endpoints = List.copyOf(endpoints);
    }
  }

  /// @param events the events that were received
  /// @param expected the events that should have been
  /// @param elapsed from the first put to the last event
  /// @param delays from the answer to a put to its event, at one watcher of each stream
  public record Result(long events, long expected, Duration elapsed, Latencies delays) {}

  private final Plan plan;
  private final Connections connections;
  private final ByteString prefix =
      ByteString.copyFromUtf8("quorate-bench-watch/%x/".formatted(System.nanoTime()));
  private final CountDownLatch created;
  private volatile Round round;
  private volatile @Nullable Status failure;
  private volatile boolean isClosed;

  /// Some puts, and their events.
  private final class Round {
    final AtomicLong unsent;
    final long expected;
    final AtomicLong events = new AtomicLong();
    final CountDownLatch done = new CountDownLatch(1);

    /// When the answers to the puts arrived, by revision, and when the events did.
    final Map<Long, Long> answers = new ConcurrentHashMap<>();

    final List<Map<Long, Long>> arrivals;

    Round(int puts) {
      this.unsent = new AtomicLong(puts);
      this.expected = (long) plan.watchers * puts;
      this.arrivals =
          IntStream.range(0, plan.connections)
              .<Map<Long, Long>>mapToObj(i -> new ConcurrentHashMap<>())
              .toList();
    }

    /// An event can arrive before the answer; then its delay is zero.
    Histogram delays() {
      var delays = new Histogram(TimeUnit.SECONDS.toNanos(HIGHEST_SECONDS), 3);
      for (Map<Long, Long> arrived : arrivals) {
        arrived.forEach((revision, at) -> {
          Long answered = answers.get(revision);
          if (answered != null) {
            delays.recordValue(Math.max(0, at - answered));
          }
        });
      }
      return delays;
    }
  }

  private WatchLoad(Plan plan, Connections connections) {
    this.plan = plan;
    this.connections = connections;
    this.created = new CountDownLatch(plan.watchers);
    this.round = new Round(0);
  }

  /// Measures once.
  ///
  /// @throws EtcdException if a server cannot be reached, or refuses a watcher or a put
  public static Result measure(Plan plan) throws InterruptedException {
    try (var load = connect(plan)) {
      return load.measure(plan.puts);
    }
  }

  /// Creates the watchers. They can be used for several measurements.
  ///
  /// @throws EtcdException if a server cannot be reached, or refuses a watcher
  public static WatchLoad connect(Plan plan) throws InterruptedException {
    var load = new WatchLoad(plan, Connections.over(plan.endpoints, plan.connections, 1));
    try {
      load.connections.connect(plan.timeout);
      load.createWatchers();
      return load;
    } catch (RuntimeException | InterruptedException e) {
      load.close();
      throw e;
    }
  }

  private void createWatchers() throws InterruptedException {
    for (int i = 0; i < plan.connections; i++) {
      watch(i, plan.watchers / plan.connections + (i < plan.watchers % plan.connections ? 1 : 0));
    }
    if (!await(created)) {
      throw new EtcdException(
          plan.endpoints.get(0),
          new Failure("DEADLINE_EXCEEDED", "the watchers are not created in time"));
    }
  }

  /// @throws EtcdException if a server ends a watcher or refuses a put
  public Result measure(int puts) throws InterruptedException {
    Round begun = new Round(puts);
    round = begun;
    long begin = System.nanoTime();
    for (int i = 0; i < plan.writers; i++) {
      put(i, begun);
    }
    var unused = await(begun.done);
    Duration elapsed = Duration.ofNanos(System.nanoTime() - begin);
    return new Result(begun.events.get(), begun.expected, elapsed, Latencies.of(begun.delays()));
  }

  @Override
  public void close() {
    isClosed = true;
    connections.close();
  }

  private boolean await(CountDownLatch latch) throws InterruptedException {
    boolean isOver = latch.await(plan.timeout.toNanos(), TimeUnit.NANOSECONDS);
    Status failed = failure;
    if (failed != null) {
      throw new EtcdException(plan.endpoints.get(0), Failure.of(failed));
    }
    return isOver;
  }

  private void fail(Throwable cause) {
    failure = Status.fromThrowable(cause);
    round.done.countDown();
    while (created.getCount() > 0) {
      created.countDown();
    }
  }

  private void watch(int connection, int watchers) {
    StreamObserver<WatchRequest> requests =
        ClientCalls.asyncBidiStreamingCall(
            connections.channel(connection).newCall(METHOD, CallOptions.DEFAULT),
            new StreamObserver<>() {
              private int known;
              private long sampled = -1;

              @Override
              public void onNext(WatchLoadResponse response) {
                if (response.events() == 0) {
                  known++;
                  if (known == (watchers + 1) / 2) {
                    sampled = response.watchId();
                  }
                  created.countDown();
                  return;
                }
                Round current = round;
                if (response.watchId() == sampled) {
                  Map<Long, Long> arrived = current.arrivals.get(connection);
                  long now = System.nanoTime();
                  for (Event event : response.whole().getEventsList()) {
                    arrived.put(event.getKv().getModRevision(), now);
                  }
                }
                if (current.events.addAndGet(response.events()) >= current.expected) {
                  current.done.countDown();
                }
              }

              @Override
              public void onError(Throwable cause) {
                if (!isClosed) {
                  fail(cause);
                }
              }

              @Override
              public void onCompleted() {}
            });
    ByteString end = prefix.substring(0, prefix.size() - 1).concat(ByteString.copyFromUtf8("0"));
    WatchCreateRequest request =
        WatchCreateRequest.newBuilder().setKey(prefix).setRangeEnd(end).build();
    for (int i = 0; i < watchers; i++) {
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    }
  }

  private void put(int writer, Round current) {
    long number = current.unsent.getAndDecrement();
    if (number <= 0) {
      return;
    }
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(prefix.concat(ByteString.copyFromUtf8(Long.toString(number))))
            .setValue(ByteString.copyFrom(new byte[plan.valueSize]))
            .build();
    KVGrpc.newStub(connections.channel(writer))
        .put(
            request,
            new StreamObserver<>() {
              @Override
              public void onNext(PutResponse response) {
                current.answers.put(response.getHeader().getRevision(), System.nanoTime());
              }

              @Override
              public void onError(Throwable cause) {
                fail(cause);
              }

              @Override
              public void onCompleted() {
                put(writer, current);
              }
            });
  }
}
