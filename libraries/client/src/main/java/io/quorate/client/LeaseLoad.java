package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrantResponse;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// Grants leases and renews them at a steady rate.
///
/// @deprecated internal to `quorate bench`; run that command
@API(status = DEPRECATED)
@Deprecated
public final class LeaseLoad implements AutoCloseable {
  private static final int GRANTS_AT_A_TIME = 200;
  private static final long STEP_NANOS = 10_000_000;
  private static final int HIGHEST_SECONDS = 3600;

  /// Longer than it takes to grant many leases.
  private static final Duration TTL = Duration.ofMinutes(10);

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// @param connections each renews an equal part of the leases
  /// @param interval how often each lease is renewed
  /// @param duration how long they are renewed
  public record Plan(
      List<Endpoint> endpoints, int connections, int leases, Duration interval, Duration duration) {
    public Plan {
      endpoints = List.copyOf(endpoints);
    }
  }

  /// @param granting how long it took to grant all leases
  /// @param renewals the renewals that were confirmed
  /// @param missing those without an answer, or whose lease had ended
  /// @param latencies of the renewals
  public record Result(Duration granting, long renewals, long missing, Latencies latencies) {}

  private final Plan plan;
  private final Duration timeout;
  private final Connections connections;
  private final long[] leases;
  private final AtomicInteger granted = new AtomicInteger();
  private final AtomicInteger asked = new AtomicInteger();
  private final CountDownLatch allGranted = new CountDownLatch(1);
  private volatile @Nullable Status failure;
  private final Map<Long, Long> sent = new ConcurrentHashMap<>();
  private final AtomicLong renewals = new AtomicLong();
  private final Histogram latencies = new Histogram(TimeUnit.SECONDS.toNanos(HIGHEST_SECONDS), 3);
  private List<StreamObserver<LeaseKeepAliveRequest>> streams = List.of();
  private Duration granting = Duration.ZERO;
  private volatile boolean isClosed;

  private LeaseLoad(Plan plan, Duration timeout, Connections connections) {
    this.plan = plan;
    this.timeout = timeout;
    this.connections = connections;
    this.leases = new long[plan.leases];
  }

  /// Measures once.
  ///
  /// @throws EtcdException if a server cannot be reached or refuses a lease
  public static Result measure(Plan plan) throws InterruptedException {
    try (var load = connect(plan)) {
      return load.measure();
    }
  }

  /// Grants the leases. They end some minutes after the last measurement.
  ///
  /// @throws EtcdException if a server cannot be reached or refuses a lease
  public static LeaseLoad connect(Plan plan) throws InterruptedException {
    return connect(plan, TIMEOUT);
  }

  /// As [#connect(Plan)].
  ///
  /// @param timeout of connecting, and of each grant
  public static LeaseLoad connect(Plan plan, Duration timeout) throws InterruptedException {
    var load = new LeaseLoad(plan, timeout, Connections.over(plan.endpoints, plan.connections, 1));
    try {
      load.connections.connect(timeout);
      load.grantAll();
      return load;
    } catch (RuntimeException | InterruptedException e) {
      load.close();
      throw e;
    }
  }

  private void grantAll() throws InterruptedException {
    long begin = System.nanoTime();
    for (int i = 0; i < Math.min(GRANTS_AT_A_TIME, plan.leases); i++) {
      grant();
    }
    allGranted.await();
    check();
    granting = Duration.ofNanos(System.nanoTime() - begin);
    streams = IntStream.range(0, plan.connections).mapToObj(this::stream).toList();
  }

  /// Renews the leases for the duration of the plan.
  ///
  /// @throws EtcdException if a server ends a stream
  public Result measure() throws InterruptedException {
    sent.clear();
    renewals.set(0);
    synchronized (latencies) {
      latencies.reset();
    }
    long expected = renew();
    check();
    synchronized (latencies) {
      return new Result(
          granting, renewals.get(), expected - renewals.get(), Latencies.of(latencies));
    }
  }

  @Override
  public void close() {
    isClosed = true;
    connections.close();
  }

  private void check() {
    Status failed = failure;
    if (failed != null) {
      throw new EtcdException(plan.endpoints.get(0), Failure.of(failed));
    }
  }

  private void fail(Throwable cause) {
    if (!isClosed) {
      failure = Status.fromThrowable(cause);
      allGranted.countDown();
    }
  }

  private void grant() {
    int number = asked.getAndIncrement();
    if (number >= plan.leases) {
      return;
    }
    LeaseGrpc.newStub(connections.channel(number))
        .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .leaseGrant(
            LeaseGrantRequest.newBuilder().setTTL(TTL.plus(plan.interval).toSeconds()).build(),
            new StreamObserver<>() {
              @Override
              public void onNext(LeaseGrantResponse response) {
                leases[number] = response.getID();
                if (granted.incrementAndGet() == plan.leases) {
                  allGranted.countDown();
                }
              }

              @Override
              public void onError(Throwable cause) {
                fail(cause);
              }

              @Override
              public void onCompleted() {
                grant();
              }
            });
  }

  /// Returns the number of renewals that were sent.
  private long renew() throws InterruptedException {
    long begin = System.nanoTime();
    long total = plan.leases * plan.duration.toNanos() / plan.interval.toNanos();
    long next = 0;
    while (next < total && failure == null) {
      long due =
          Math.min(total, (System.nanoTime() - begin) * plan.leases / plan.interval.toNanos());
      for (; next < due; next++) {
        int lease = (int) (next % plan.leases);
        sent.put(leases[lease], System.nanoTime());
        streams
            .get(lease % plan.connections)
            .onNext(LeaseKeepAliveRequest.newBuilder().setID(leases[lease]).build());
      }
      TimeUnit.NANOSECONDS.sleep(STEP_NANOS);
    }
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
    while (renewals.get() < next && System.nanoTime() - end < 0) {
      TimeUnit.NANOSECONDS.sleep(STEP_NANOS);
    }
    return next;
  }

  private StreamObserver<LeaseKeepAliveRequest> stream(int connection) {
    return LeaseGrpc.newStub(connections.channel(connection))
        .leaseKeepAlive(
            new StreamObserver<>() {
              @Override
              public void onNext(LeaseKeepAliveResponse response) {
                Long at = sent.remove(response.getID());
                if (at != null && response.getTTL() > 0) {
                  renewals.incrementAndGet();
                  synchronized (latencies) {
                    latencies.recordValue(System.nanoTime() - at);
                  }
                }
              }

              @Override
              public void onError(Throwable cause) {
                fail(cause);
              }

              @Override
              public void onCompleted() {}
            });
  }
}
