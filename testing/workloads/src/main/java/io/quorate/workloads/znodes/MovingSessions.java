package io.quorate.workloads.znodes;

import io.quorate.client.EtcdClient;
import io.quorate.workloads.CheckedAnswers;
import io.quorate.workloads.Judgement;
import io.quorate.workloads.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// Sessions that move from server to server. Each [MovingClient] checks its responses when they
/// arrive, and compares them with those of the others in the [ZxidOrder].
final class MovingSessions extends CheckedAnswers implements SessionRules {
  static final int CLIENTS = 6;

  private final Setup setup;
  private final ZnodePorts ports;
  private final String prefix;
  private final ZxidOrder order = new ZxidOrder(this);
  private final List<MovingClient> clients = new ArrayList<>();

  /// @param prefix of all paths
  MovingSessions(Setup setup, ZnodePorts ports, String prefix) {
    super(setup.name(), "sessions keep order, events and ephemerals");
    this.setup = setup;
    this.ports = ports;
    this.prefix = prefix;
  }

  @Override
  public int clients(int nodes) {
    return CLIENTS;
  }

  @Override
  public int pauseMillisMax(int usual) {
    return 70;
  }

  @Override
  public synchronized Client client(EtcdClient connection, RandomGenerator random) {
    CheckedRequests requests = new CheckedRequests(ports, this, order, prefix, clients.size());
    MovingClient client = new MovingClient(setup, ports, this, requests, random);
    clients.add(client);
    return client::step;
  }

  @Override
  public void countResponse() {
    answers.incrementAndGet();
  }

  @Override
  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  public void require(String rule, boolean holds, String format, Object... values) {
    if (!holds) {
      String explanation = format.formatted(values);
      broken.compareAndSet("", rule + ": " + explanation);
      ports.reportViolation(rule, explanation);
    }
  }

  /// Runs the last checks of all clients at the same time, since each must keep its session alive.
  @Override
  public Judgement judge() {
    List<CompletableFuture<Void>> checks =
        clients.stream()
            .map(client ->
                CompletableFuture.runAsync(client::checkIdleSession, setup.process()::startThread))
            .toList();
    checks.forEach(setup.process().environment()::join);
    return super.judge();
  }

  @Override
  public void close() {
    clients.forEach(MovingClient::disconnect);
  }
}
