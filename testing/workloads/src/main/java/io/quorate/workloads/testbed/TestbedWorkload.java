package io.quorate.workloads.testbed;

import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.Found;
import io.quorate.client.Outcome;
import io.quorate.workloads.HistoryWriter;
import io.quorate.workloads.Judgement;
import io.quorate.workloads.Setup;
import io.quorate.workloads.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// A workload with a fixed list of clients, which choose their servers themselves. It reports a
/// broken rule to its [Testbed] at once, by name, so that the trace of a run ends at the cause.
abstract class TestbedWorkload implements Workload {
  static final String DEFAULT_KEYSPACE = "default";
  static final Duration TIMEOUT = Duration.ofSeconds(6);

  private static final Set<String> UNEXPECTED_CODES =
      Set.of("INTERNAL", "DATA_LOSS", "UNIMPLEMENTED", "ALREADY_EXISTS", "OUT_OF_RANGE");

  final Setup setup;
  final Testbed testbed;
  final Environment environment;
  final RandomGenerator random;

  private final String promise;
  private final int pauseMillisMax;
  private final List<Client> clients = new ArrayList<>();
  private int startedClients;
  private long answers;
  private long lastValue;

  TestbedWorkload(Setup setup, Testbed testbed, String promise, int pauseMillisMax) {
    this.setup = setup;
    this.testbed = testbed;
    this.environment = setup.process().environment();
    this.random = environment.random();
    this.promise = promise;
    this.pauseMillisMax = pauseMillisMax;
  }

  /// @param newClient creates a client, and returns the step that the client repeats
  final void addClients(int count, Supplier<Runnable> newClient) {
    Stream.generate(newClient)
        .limit(count)
        .forEach(step ->
            addClient(() -> {
              step.run();
              return true;
            }));
  }

  final void addClient(Client client) {
    clients.add(client);
  }

  @Override
  public final String name() {
    return setup.name();
  }

  @Override
  public final String promise() {
    return promise;
  }

  @Override
  public final long answers() {
    return answers;
  }

  @Override
  public final int clients(int nodes) {
    return clients.size();
  }

  @Override
  public final int pauseMillisMax(int usual) {
    return pauseMillisMax;
  }

  @Override
  public final Client client(EtcdClient connection, RandomGenerator unused) {
    return clients.get(startedClients++);
  }

  /// Checks the rules that need all responses.
  void checkAtEnd() {}

  @Override
  public final Judgement judge() {
    checkAtEnd();
    return new Judgement(name(), promise, Judgement.Verdict.KEPT, answers, 0, "");
  }

  @Override
  public final void close() {}

  final void countAnswer(String outcome) {
    answers++;
    testbed.count(outcome);
  }

  final void count(String requests, Outcome<?> outcome) {
    switch (outcome) {
      case Outcome.Done<?> _ -> countAnswer(requests + ": OK");
      case Outcome.Failed<?>(var failure) -> testbed.count(requests + ": " + failure.code());
      case Outcome.Unknown<?> _ -> testbed.count(requests + ": unknown");
    }
  }

  /// Sends a request to a random server, and counts its outcome. Returns its failure, if any.
  final Optional<Failure> sendDirectly(String requests, Consumer<EtcdClient> request) {
    try (EtcdClient client = testbed.directClient()) {
      request.accept(client);
      countAnswer(requests + ": OK");
      return Optional.empty();
    } catch (EtcdException e) {
      testbed.count(requests + ": " + e.failure().code());
      return Optional.of(e.failure());
    }
  }

  /// Requires an error that faults or dropped keyspaces can cause.
  final void requireExpected(String request, Failure failure) {
    testbed.require(
        "AnswersMatchRequests",
        !UNEXPECTED_CODES.contains(failure.code()),
        "%s: %s",
        request,
        failure);
  }

  /// @param model as for `quorate check --model`
  final void requireModel(String rule, HistoryWriter history, String model) {
    history.objection(model).ifPresent(report -> testbed.require(rule, false, "%s", report));
  }

  /// All addresses at which servers run, have run or will run, in a random order.
  final List<Endpoint> shuffledNodes() {
    List<Endpoint> nodes =
        new ArrayList<>(setup.connections().stream().map(EtcdClient::endpoint).toList());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  final String anyKeyspace() {
    return random.nextBoolean() ? DEFAULT_KEYSPACE : KeyspaceChurn.KEYSPACE;
  }

  /// A value that no client of this workload has written yet.
  final String newValue() {
    return "v" + ++lastValue;
  }

  final boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  /// Runs a task that does not block after a random time.
  final CompletableFuture<Void> after(long millisMax, Runnable task) {
    return environment.after(
        Duration.ofNanos(random.nextLong(1, millisMax * 1_000_000)), Runnable::run, task);
  }

  final void pauseUpTo(long millisMax) {
    environment.join(after(millisMax, () -> {}));
  }

  /// The value of the only key that was read, if the key exists.
  static Optional<String> value(Found found) {
    return found.first().map(keyValue -> keyValue.value().toUtf8());
  }
}
