package io.quorate.bench.experiment;

import io.quorate.bench.load.LatencySample;
import io.quorate.bench.load.LoadLoop;
import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Clients that transfer money between accounts until they are stopped. A new account has a balance
/// of 0.
final class TransferLoad implements AutoCloseable {
  private static final List<String> KEYSPACES = List.of("north", "south");

  /// @param across whether transfers are between two keyspaces
  /// @param accounts in each keyspace
  record Plan(int clients, int accounts, boolean across) {}

  /// The results of all clients.
  ///
  /// @param attempts the number of attempts, including retries
  /// @param took the latencies of the committed transfers, with all attempts
  record Result(long attempts, long notDone, LatencySample took) {}

  private final Plan plan;
  private final List<Transactions> connections = new ArrayList<>();
  private final LoadLoop.Tally tally = new LoadLoop.Tally();
  private final AtomicLong attempts = new AtomicLong();
  private final LoadLoop loop;

  private TransferLoad(List<Endpoint> nodes, Plan plan, Duration timeout) {
    this.plan = plan;
    nodes.forEach(node -> connections.add(Transactions.of(List.of(node), timeout)));
    this.loop =
        LoadLoop.closed(IntStream.range(0, plan.clients).mapToObj(this::client).toList(), tally);
  }

  /// The keyspaces of the accounts, which must exist.
  static List<String> keyspaces() {
    return KEYSPACES;
  }

  /// Starts clients, distributed over these nodes.
  ///
  /// @param timeout of each transfer
  static TransferLoad on(List<Endpoint> nodes, Plan plan, Duration timeout) {
    return new TransferLoad(nodes, plan, timeout);
  }

  private BooleanSupplier client(int number) {
    Transactions transactions = connections.get(number % connections.size());
    SplittableRandom random = new SplittableRandom(number);
    return () -> transfer(transactions, random) instanceof Outcome.Done<?>;
  }

  private Outcome<Boolean> transfer(Transactions transactions, SplittableRandom random) {
    int here = random.nextInt(KEYSPACES.size());
    String source = KEYSPACES.get(here);
    String target = KEYSPACES.get(plan.across ? (here + 1) % KEYSPACES.size() : here);
    int from = random.nextInt(plan.accounts);
    int other =
        plan.accounts == 1 ? 0 : (from + 1 + random.nextInt(plan.accounts - 1)) % plan.accounts;
    return transactions.run(attempt -> {
      attempts.incrementAndGet();
      add(attempt, source, account(from), -1);
      add(attempt, target, account(other), 1);
      return true;
    });
  }

  private static Bytes account(int number) {
    return Bytes.utf8("account" + number);
  }

  private static void add(
      Transactions.Attempt attempt, String keyspace, Bytes account, int difference) {
    int before =
        attempt.get(keyspace, account).map(value -> Integer.parseInt(value.toUtf8())).orElse(0);
    attempt.put(keyspace, account, Bytes.utf8(Integer.toString(before + difference)));
  }

  /// The number of committed transfers.
  long done() {
    return tally.done();
  }

  /// The results until the load was closed.
  Result result() {
    return new Result(attempts.get(), tally.failed(), tally.latencies());
  }

  /// Starts no further transfers.
  void stop() {
    loop.stop();
  }

  /// Waits for the running transfers.
  @Override
  public void close() {
    try {
      loop.stop().await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    connections.forEach(Transactions::close);
  }
}
