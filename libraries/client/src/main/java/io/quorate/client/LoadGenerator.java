package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// Puts a [load][LoadPlan] on an etcd v3 cluster, and measures latency and throughput.
///
/// The load is a closed loop: each client sends its next request after the last response, so the
/// number of clients is the number of open requests. A slow cluster therefore gets fewer requests.
///
/// A few event loops run all clients, because the generator often shares its machine with the
/// servers that it measures. A program that uses it must depend on HdrHistogram itself.
///
/// @deprecated internal to `quorate bench`; run that command
@API(status = DEPRECATED)
@Deprecated
public final class LoadGenerator implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SWEEP = Duration.ofMillis(100);

  /// Fewer clients would take long to fill the key space and to warm up.
  private static final int PREPARING_CLIENTS_MIN = 100;

  private final LoadPlan plan;
  private final Connections connections;
  private final Consumer<LoadProgress> observer;

  LoadGenerator(LoadPlan plan, Connections connections, Consumer<LoadProgress> observer) {
    this.plan = plan;
    this.connections = connections;
    this.observer = observer;
  }

  /// Connects to the plan's endpoints.
  ///
  /// @param observer called about ten times a second while there is load, and at the end of each
  ///   step, on the thread that waits for it
  /// @throws EtcdException if a node cannot be reached; a connection that is lost later is made
  ///   again
  public static LoadGenerator connect(LoadPlan plan, Consumer<LoadProgress> observer)
      throws InterruptedException {
    var connections = Connections.over(plan.endpoints(), plan.connections(), plan.eventLoops());
    try {
      connections.connect(CONNECT_TIMEOUT);
    } catch (EtcdException | InterruptedException e) {
      connections.close();
      throw e;
    }
    return new LoadGenerator(plan, connections, observer);
  }

  /// Fills the key space and warms up, as the plan says. Uses many clients, even if the plan has
  /// few.
  ///
  /// @throws EtcdException if a key could not be written; errors while warming up do not matter
  public void prepare() throws InterruptedException {
    if (plan.fill()) {
      fill();
    }
    if (plan.warmUp() > 0) {
      step(
          LoadProgress.Step.WARM_UP,
          plan.operation(),
          plan.keys(),
          new Amount.Requests(plan.warmUp()),
          Math.max(plan.clients(), PREPARING_CLIENTS_MIN));
    }
  }

  /// Runs the plan's load once. May be repeated. After an interrupt no client sends another
  /// request.
  public LoadResult measure() throws InterruptedException {
    return step(
            LoadProgress.Step.MEASURE, plan.operation(), plan.keys(), plan.amount(), plan.clients())
        .result();
  }

  @Override
  public void close() {
    connections.close();
  }

  private void fill() throws InterruptedException {
    var everyKey = new KeyPlan(plan.keys().size(), plan.keys().space(), true);
    var errors =
        step(
                LoadProgress.Step.FILL,
                new Operation.Put(plan.operation().valueSize()),
                everyKey,
                new Amount.Requests(everyKey.space()),
                Math.max(plan.clients(), PREPARING_CLIENTS_MIN))
            .result()
            .errors();
    for (var error : errors.keySet()) {
      throw new EtcdException(plan.endpoints().get(0), error);
    }
  }

  private LoadPhase step(
      LoadProgress.Step step, Operation operation, KeyPlan keys, Amount amount, int count)
      throws InterruptedException {
    var kind = RequestKind.of(operation, keys);
    var phase = new LoadPhase(amount, count);
    var clients = clients(kind, keys, phase, count);
    try {
      clients.forEach(LoadClient::begin);
      supervise(step, amount, phase, clients);
    } finally {
      phase.stop(); // after an interrupt clients are still running
    }
    return phase;
  }

  private <Q, R> List<LoadClient<Q, R>> clients(
      RequestKind<Q, R> kind, KeyPlan keys, LoadPhase phase, int count) {
    var random = new SplittableRandom(plan.seed());
    var clients = new ArrayList<LoadClient<Q, R>>(count);
    for (int i = 0; i < count; i++) {
      clients.add(
          new LoadClient<>(
              connections.channel(i), kind, keys, random.split(), phase, connections.executor()));
    }
    return clients;
  }

  /// Until the step has ended: reports progress, cancels overdue requests, and reconnects.
  private void supervise(
      LoadProgress.Step step,
      Amount amount,
      LoadPhase phase,
      List<? extends LoadClient<?, ?>> clients)
      throws InterruptedException {
    var timeoutNanos = plan.requestTimeout().toNanos();
    while (!phase.awaitEnd(SWEEP)) {
      var nowNanos = System.nanoTime();
      connections.reconnect();
      clients.forEach(client -> client.cancelOverdue(nowNanos, timeoutNanos));
      observer.accept(phase.progress(step, amount, nowNanos));
    }
    observer.accept(phase.progress(step, amount, System.nanoTime()));
  }
}
