package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Verdict;
import io.quorate.checker.transaction.Isolation;
import io.quorate.checker.transaction.Step;
import io.quorate.checker.transaction.Transactional;
import io.quorate.cli.process.Quorate;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.client.TransactionReport;
import io.quorate.client.Transactions;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SystemTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clients transfer money between accounts in three keyspaces of real servers. Meanwhile clients,
/// coordinators and other servers are killed with SIGKILL, sometimes all servers at once.
@SystemTest
class TransactionCrashProcessTest {
  private static final int KILLS = Effort.amount(6, 10) * Effort.timeFactor();
  private static final int TELLERS = 2;
  private static final int OPEN_TRANSACTIONS = 3;
  private static final int OPENING_BALANCE = 100;
  private static final List<String> ACCOUNTS =
      List.of("default/a", "default/b", "north/a", "north/b", "south/a", "south/b");

  /// Between two kills, so that there is always something to lose.
  private static final int COMMITS_EACH = 5;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path folder;

  private final HistoryRecorder history = new HistoryRecorder(System::nanoTime);
  private final SplittableRandom random = new SplittableRandom(Effort.firstSeed(1));
  private final List<Teller> tellers = new ArrayList<>();
  private final AtomicLong lastId = new AtomicLong();

  /// A transaction of [TellerMain]. In the history, the value of an account is its last writer.
  private final class Transfer {
    private final String id = Long.toString(lastId.incrementAndGet());
    private final long client;
    private final int amount;
    private final List<String> accounts;

    Transfer(long client, int amount, List<String> accounts) {
      this.client = client;
      this.amount = amount;
      this.accounts = accounts;
    }

    /// Records the call, and returns the request.
    String call() {
      history.call(client, "txn", steps(Collections.nCopies(accounts.size(), Nil.NIL)));
      return id + " " + amount + " " + String.join(" ", accounts);
    }

    /// Records the outcome, and returns the process for the client's next transaction.
    long end(String reply) {
      List<String> values = Stream.of(reply.split(" ")).skip(2).toList();
      if (reply.startsWith("unknown")) {
        history.unknown(client, "txn");
        return history.newProcess();
      } else if (reply.startsWith("failed")) {
        history.failed(client, "txn");
      } else {
        history.ok(client, "txn", steps(values.stream().map(TellerMain::writer).toList()));
      }
      if (values.size() == ACCOUNTS.size()) {
        assertThat(values.stream().mapToInt(TellerMain::balance).sum())
            .as(reply)
            .isEqualTo(ACCOUNTS.size() * OPENING_BALANCE);
      }
      return client;
    }

    private List<Step> steps(List<?> read) {
      List<Step> steps = new ArrayList<>();
      for (int i = 0; i < accounts.size(); i++) {
        steps.add(Step.read(accounts.get(i), read.get(i)));
        if (amount != 0) {
          steps.add(Step.write(accounts.get(i), id));
        }
      }
      return steps;
    }
  }

  /// A process of [TellerMain].
  private final class Teller {
    private final ServerProcess coordinator;
    private final Process process;
    private final SplittableRandom choices = random.split();
    private final CompletableFuture<Void> conversation;
    private volatile boolean isEnding;

    Teller(LocalCluster cluster) {
      List<ServerProcess> order = new ArrayList<>(cluster.nodes());
      Collections.rotate(order, random.nextInt(order.size()));
      this.coordinator = order.getFirst();
      List<String> command = Quorate.java(TellerMain.class.getName());
      command.add(
          String.join(",", order.stream().map(each -> each.endpoint().toString()).toList()));
      try {
        this.process =
            Child.of(command)
                .errorsTo(Redirect.appendTo(folder.resolve("tellers.log").toFile()))
                .start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      this.conversation =
          CompletableFuture.runAsync(this::converse, Thread.ofPlatform().daemon()::start);
    }

    /// Keeps some transactions open until the teller ends. Those of a killed one stay pending.
    private void converse() {
      Map<String, Transfer> open = new HashMap<>();
      try (BufferedReader replies = process.inputReader(StandardCharsets.UTF_8);
          PrintWriter requests = new PrintWriter(process.outputWriter(), true)) {
        LongConsumer begin =
            client -> {
              List<String> accounts = new ArrayList<>(ACCOUNTS);
              Collections.shuffle(accounts, choices);
              Transfer next =
                  choices.nextInt(5) == 0
                      ? new Transfer(client, 0, ACCOUNTS)
                      : new Transfer(client, choices.nextInt(1, 21), accounts.subList(0, 2));
              open.put(next.id, next);
              requests.println(next.call());
            };
        LongStream.generate(history::newProcess).limit(OPEN_TRANSACTIONS).forEach(begin);
        for (String reply; !open.isEmpty() && (reply = replies.readLine()) != null; ) {
          if (reply.matches("(done|failed|unknown) .*")) { // the rest is its log
            long client = open.remove(reply.split(" ")[1]).end(reply);
            if (!isEnding) {
              begin.accept(client);
            }
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /// Kills the process through its handle, which does not discard output that was not read yet.
    void kill() throws InterruptedException {
      process.toHandle().destroyForcibly();
      process.waitFor();
      conversation.join();
    }

    void end() throws InterruptedException {
      isEnding = true;
      assertThat(process.waitFor()).as("a teller's exit code").isZero();
      conversation.join();
    }
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  @DefaultEngines(EngineName.RAFT)
  void transfers_are_strictly_serializable_and_finish_when_clients_and_servers_are_killed(
      EngineName engine, TestInfo test) throws Exception {
    DefaultEngines.Selection.assume(test, engine);
    List<String> flags =
        ClusterTiming.ofThisMachine().flags("--engine=" + engine.word(), "--log-format=console");
    try (LocalCluster cluster = new LocalCluster(folder, 3, Quorate.server(), flags)) {
      cluster.start();
      open(cluster);
      for (int i = 0; i < TELLERS; i++) {
        tellers.add(new Teller(cluster));
      }
      awaitCommits(COMMITS_EACH);
      for (int kills = 0; kills < KILLS; ) {
        kills += killSomebody(cluster);
        awaitCommits(COMMITS_EACH);
        Thread.sleep(random.nextInt(300));
      }
      for (Teller teller : tellers) {
        teller.end();
      }
      cluster.nodes().forEach(cluster::awaitReady);
      awaitAllDecided(cluster);
      try (Transactions transactions = Transactions.of(endpoints(cluster), TIMEOUT)) {
        Transfer audit = new Transfer(history.newProcess(), 0, ACCOUNTS);
        String reply = TellerMain.execute(transactions, audit.call());
        assertThat(reply).startsWith("done");
        audit.end(reply);
      }
      System.out.printf(
          "%s, %d kills, %d commits, %d unknown%n",
          engine.word(), KILLS, history.answers(), history.unknown());
      Limit limit = new Limit(Duration.ofMinutes(5), Runtime.getRuntime().maxMemory() / 2);
      assertThat(new Transactional(Isolation.STRICT_SERIALIZABLE).check(history.toHistory(), limit))
          .isEqualTo(new Verdict.Holds());
    } finally {
      tellers.forEach(each -> each.process.destroyForcibly());
    }
  }

  private static List<Endpoint> endpoints(LocalCluster cluster) {
    return cluster.nodes().stream().map(ServerProcess::endpoint).toList();
  }

  private void open(LocalCluster cluster) {
    try (EtcdClient client = EtcdClient.of(endpoints(cluster).getFirst(), TIMEOUT);
        Transactions transactions = Transactions.of(endpoints(cluster), TIMEOUT)) {
      client.createKeyspace("north");
      client.createKeyspace("south");
      Outcome<Boolean> opened =
          transactions.run(attempt -> {
            ACCOUNTS.forEach(account -> TellerMain.put(attempt, account, OPENING_BALANCE, "0"));
            return true;
          });
      assertThat(opened).isEqualTo(new Outcome.Done<>(true));
      List<Step> steps = ACCOUNTS.stream().map(account -> Step.write(account, "0")).toList();
      long opener = history.newProcess();
      history.call(opener, "txn", steps);
      history.ok(opener, "txn", steps);
    }
  }

  private void awaitCommits(int more) {
    long before = history.answers();
    LocalCluster.await(
        "commits", () -> Optional.of(history.answers()).filter(now -> now >= before + more));
  }

  /// Returns how many processes were killed.
  private int killSomebody(LocalCluster cluster) throws InterruptedException {
    int chosen = random.nextInt(TELLERS);
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        tellers.get(chosen).kill();
        tellers.set(chosen, new Teller(cluster));
        return 1;
      }
      case 3, 4, 5 -> killAndStart(List.of(tellers.get(chosen).coordinator));
      case 6, 7, 8 -> killAndStart(List.of(cluster.nodes().get(random.nextInt(3))));
      default -> {
        killAndStart(cluster.nodes());
        return cluster.nodes().size();
      }
    }
    return 1;
  }

  private void killAndStart(List<ServerProcess> nodes) throws InterruptedException {
    nodes.forEach(ServerProcess::kill);
    Thread.sleep(random.nextInt(700));
    nodes.forEach(ServerProcess::start);
  }

  private static void awaitAllDecided(LocalCluster cluster) {
    try (Transactions transactions = Transactions.of(endpoints(cluster), TIMEOUT)) {
      LocalCluster.await(
          "nothing to be unfinished",
          () ->
              report(transactions)
                  .filter(each -> each.unreachable().isEmpty())
                  .filter(each -> each.transactions().isEmpty()));
    }
  }

  private static Optional<TransactionReport> report(Transactions transactions) {
    try {
      return Optional.of(transactions.report());
    } catch (EtcdException _) {
      return Optional.empty();
    }
  }
}
