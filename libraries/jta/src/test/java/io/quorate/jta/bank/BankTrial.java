package io.quorate.jta.bank;

import io.quorate.bytes.system.Child;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.TcpProxy;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.wire.Daemons;
import io.quorate.testsupport.ChildOutput;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs the application of a bank as a process, lets things fail, and judges what is left.
public final class BankTrial implements AutoCloseable {
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(40);

  /// The IDs of an application's transfers begin with its number.
  private static final long IDS = 1_000_000_000;

  private final List<String> application;
  private final int clients;
  private final List<DatabaseServer> servers;
  private final List<TcpProxy> proxies;
  private final Map<Long, Bank.Outcome> reported = new ConcurrentHashMap<>();
  private final AtomicLong committed = new AtomicLong();
  private @Nullable Process process;
  private @Nullable Thread reader;
  private long started;

  /// What is left of a bank.
  ///
  /// @param lostMoney the difference to the sum at the beginning
  /// @param missing transfers that were reported as committed, and are not in both databases
  /// @param unexpected transfers that were reported as rolled back, and are in a database
  /// @param halfDone all transfers that are in one database only
  /// @param inDoubt prepared transactions that nobody finishes
  public record Verdict(long lostMoney, int missing, int unexpected, int halfDone, int inDoubt) {
    public static final Verdict CORRECT = new Verdict(0, 0, 0, 0, 0);
  }

  /// @param main the class whose `main` calls [BankApplication#run] with the arguments after the
  ///   first
  /// @param location the first argument, such as a directory for logs
  /// @param servers the two databases
  public BankTrial(String main, String location, int clients, List<DatabaseServer> servers) {
    this.application =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            main,
            location);
    this.clients = clients;
    this.servers = List.copyOf(servers);
    this.proxies = servers.stream().map(server -> new TcpProxy(server.port())).toList();
    servers.forEach(Bank::open);
  }

  /// The connections of the application to the databases.
  public List<TcpProxy> proxies() {
    return proxies;
  }

  public void startApplication() {
    startApplication(clients);
  }

  private void startApplication(int withClients) {
    List<String> command = new ArrayList<>(application);
    command.add(Integer.toString(withClients));
    command.add(Long.toString(++started * IDS));
    for (int i = 0; i < servers.size(); i++) {
      command.add(servers.get(i).url(proxies.get(i).port()));
    }
    try {
      Process begun = Child.of(command).separateErrors().start();
      ChildOutput.log(begun.getErrorStream());
      process = begun;
      reader = Daemons.start(() -> read(begun));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(Process from) {
    try (BufferedReader lines = from.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ");
        if (words.length == 2 && words[1].endsWith(".")) {
          Bank.Outcome outcome = Bank.Outcome.valueOf(words[0]);
          reported.put(Long.parseLong(words[1].substring(0, words[1].length() - 1)), outcome);
          if (outcome == Bank.Outcome.COMMITTED) {
            committed.incrementAndGet();
          }
        }
      }
    } catch (IOException e) {
      // The process was killed.
    }
  }

  public void killApplication() {
    if (process != null && reader != null) {
      process.destroyForcibly();
      try {
        process.waitFor();
        reader.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Waits until further transfers are committed.
  public void awaitTransfers(int count) {
    long goal = committed.get() + count;
    var _ =
        LocalCluster.await(
            count + " transfers",
            () -> {
              if (process == null || !process.isAlive()) {
                throw new IllegalStateException("the application has ended");
              }
              return Optional.of(committed.get()).filter(now -> now >= goal);
            });
  }

  /// Something that fails. Returns when the failure is over; what it has left behind is up to the
  /// transaction manager.
  public enum Fault {
    APPLICATION_KILLED,
    /// One database has committed, or is about to, when the application is killed.
    APPLICATION_KILLED_AT_COMMIT,
    DATABASE_KILLED,
    DATABASE_KILLED_AT_COMMIT,
    SESSIONS_ENDED_AT_PREPARE,
    SESSIONS_ENDED_AT_COMMIT,
    CONNECTIONS_CUT,
    CONNECTIONS_HALF_OPEN_AT_PREPARE,
    CONNECTIONS_HALF_OPEN_AT_COMMIT,
    ANSWER_TO_PREPARE_LOST,
    ANSWER_TO_COMMIT_LOST
  }

  /// @param database 0 or 1: the one that fails, or whose connections do
  public void inject(Fault fault, int database) {
    DatabaseServer server = servers.get(database);
    TcpProxy proxy = proxies.get(database);
    switch (fault) {
      case APPLICATION_KILLED -> killApplication();
      case APPLICATION_KILLED_AT_COMMIT -> at(proxy, "COMMIT", this::killApplication);
      case DATABASE_KILLED -> server.kill();
      case DATABASE_KILLED_AT_COMMIT -> at(proxy, "COMMIT", server::kill);
      case SESSIONS_ENDED_AT_PREPARE -> at(proxy, "PREPARE", server::endSessions);
      case SESSIONS_ENDED_AT_COMMIT -> at(proxy, "COMMIT", server::endSessions);
      case CONNECTIONS_CUT -> proxy.cut();
      case CONNECTIONS_HALF_OPEN_AT_PREPARE -> at(proxy, "PREPARE", proxy::halfOpen);
      case CONNECTIONS_HALF_OPEN_AT_COMMIT -> at(proxy, "COMMIT", proxy::halfOpen);
      case ANSWER_TO_PREPARE_LOST -> at(proxy, "PREPARE", proxy::loseAnswers);
      case ANSWER_TO_COMMIT_LOST -> at(proxy, "COMMIT", proxy::loseAnswers);
    }
    if (process != null && !process.isAlive()) {
      startApplication();
    }
    if (!server.isRunning()) {
      server.start();
    }
  }

  private static void at(TcpProxy proxy, String statement, Runnable action) {
    proxy.beforeNext(statement, action).orTimeout(1, TimeUnit.MINUTES).join();
  }

  /// Kills the application, lets another instance finish its transactions, and looks at the result.
  public Verdict finish() {
    killApplication();
    startApplication(0);
    if (!isCorrectSoon()) {
      // The servers end sessions that have lost their client at last.
      proxies.forEach(TcpProxy::cut);
      isCorrectSoon();
    }
    return judge();
  }

  private boolean isCorrectSoon() {
    try {
      var _ =
          LocalCluster.await(
              "the end of all transactions",
              RECOVERY_TIMEOUT,
              () -> Optional.of(judge()).filter(Verdict.CORRECT::equals));
      return true;
    } catch (CheckFailedException e) {
      return false;
    }
  }

  private int inDoubt() {
    return servers.stream().mapToInt(server -> server.prepared().size()).sum();
  }

  private Verdict judge() {
    Set<Long> inFirst = transfers(servers.get(0));
    Set<Long> inSecond = transfers(servers.get(1));
    Set<Long> inBoth = new HashSet<>(inFirst);
    inBoth.retainAll(inSecond);
    Set<Long> inAny = new HashSet<>(inFirst);
    inAny.addAll(inSecond);
    Set<Long> missing = reported(Bank.Outcome.COMMITTED);
    missing.removeAll(inBoth);
    Set<Long> unexpected = reported(Bank.Outcome.ROLLED_BACK);
    unexpected.retainAll(inAny);
    return new Verdict(
        2L * Bank.ACCOUNTS * Bank.BALANCE - Bank.sum(servers),
        missing.size(),
        unexpected.size(),
        inAny.size() - inBoth.size(),
        inDoubt());
  }

  private static Set<Long> transfers(DatabaseServer server) {
    return server.execute("select id from transfers").stream()
        .map(Long::valueOf)
        .collect(Collectors.toSet());
  }

  private Set<Long> reported(Bank.Outcome outcome) {
    return reported.entrySet().stream()
        .filter(transfer -> transfer.getValue() == outcome)
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /// A summary of what was reported.
  @Override
  public String toString() {
    return reported.values().stream()
        .collect(Collectors.groupingBy(outcome -> outcome, Collectors.counting()))
        .toString();
  }

  @Override
  public void close() {
    killApplication();
    proxies.forEach(TcpProxy::close);
  }
}
