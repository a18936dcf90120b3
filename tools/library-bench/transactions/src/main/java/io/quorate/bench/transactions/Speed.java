package io.quorate.bench.transactions;

import io.quorate.jta.bank.Bank;
import io.quorate.jta.database.DatabaseServer;
import io.quorate.jta.database.PostgresServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Measures transfers between two PostgreSQL servers. The managers take turns, and each turn is a
/// process of its own. So are the three servers of the cluster. [PlainTransfers] show the lower
/// bound.
final class Speed {
  private static final long IDS = 1_000_000_000;
  private static final List<Integer> CLIENTS = List.of(1, 32);
  private static final List<String> MANAGERS =
      Stream.concat(
              Arrays.stream(Managers.values()).map(Managers::name), Stream.of(PlainTransfers.NAME))
          .toList();

  private final LocalCluster cluster;
  private final List<DatabaseServer> databases;
  private long turns;

  private Speed(LocalCluster cluster, List<DatabaseServer> databases) {
    this.cluster = cluster;
    this.databases = databases;
  }

  /// @param arguments the number of rounds, and the seconds of warm-up and of each measurement.
  ///   Optionally a number of clients, and after it the managers to compare
  public static void main(String[] arguments) throws Exception {
    List<Integer> clientCounts =
        arguments.length > 3 ? List.of(Integer.valueOf(arguments[3])) : CLIENTS;
    List<String> managers =
        arguments.length > 4
            ? Arrays.stream(arguments).skip(4).map(name -> name.toUpperCase(Locale.ROOT)).toList()
            : MANAGERS;
    Path folder = Files.createTempDirectory("transactions");
    TreeMap<String, List<double[]>> results = new TreeMap<>();
    try (LocalCluster cluster =
            new LocalCluster(
                folder, 3, List.of(System.getProperty("quorate.launcher"), "server"), List.of());
        DatabaseServer first = PostgresServer.open();
        DatabaseServer second = PostgresServer.open()) {
      cluster.start();
      Bank.open(first);
      Bank.open(second);
      Speed speed = new Speed(cluster, List.of(first, second));
      for (int round = 0; round < Integer.parseInt(arguments[0]); round++) {
        for (int clients : clientCounts) {
          for (String manager : managers) {
            results
                .computeIfAbsent(
                    "%2d clients, %s".formatted(clients, manager), _ -> new ArrayList<>())
                .add(speed.measure(manager, clients, arguments[1], arguments[2]));
          }
        }
      }
    }
    LocalCluster.delete(folder);
    System.out.println("medians: transfers/s, p50 us, p99 us;");
    System.out.println("processor us per transfer of the application, the databases, the cluster");
    results.forEach((name, runs) ->
        System.out.printf(
            "%-38s %8.0f %8.0f %8.0f   %8.0f %8.0f %8.0f%n",
            name,
            median(runs, 0),
            median(runs, 1),
            median(runs, 2),
            median(runs, 3),
            median(runs, 4),
            median(runs, 5)));
    System.exit(0);
  }

  private double[] measure(String manager, int clients, String warmUp, String seconds)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx1g", "-cp", System.getProperty("java.class.path")));
    command.add(Clients.class.getName());
    command.add(manager);
    command.add(
        manager.startsWith(Managers.QUORATE.name())
            ? cluster.endpoints()
            : Files.createTempDirectory("transactions").toString());
    databases.forEach(server -> command.add(server.url(server.port())));
    command.addAll(
        List.of(Long.toString(++turns * IDS), Integer.toString(clients), warmUp, seconds));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (BufferedReader output = process.inputReader()) {
      String line = output.readLine();
      while (!Clients.WARM.equals(line)) {
        if (line == null) {
          throw new IllegalStateException("the application with " + manager + " has failed");
        }
        line = output.readLine();
      }
      Duration ofDatabases = processorTimeOfDatabases();
      Duration ofCluster = processorTimeOfCluster();
      double[] result =
          Arrays.copyOf(
              Arrays.stream(output.readLine().split(" "))
                  .mapToDouble(Double::parseDouble)
                  .toArray(),
              6);
      double micros = 1e3 * result[0] * Integer.parseInt(seconds);
      result[4] = processorTimeOfDatabases().minus(ofDatabases).toNanos() / micros;
      result[5] = processorTimeOfCluster().minus(ofCluster).toNanos() / micros;
      System.out.println(manager + ", " + clients + " clients: " + Arrays.toString(result));
      return result;
    }
  }

  private Duration processorTimeOfDatabases() {
    return databases.stream()
        .map(DatabaseServer::processorTime)
        .reduce(Duration.ZERO, Duration::plus);
  }

  private Duration processorTimeOfCluster() {
    return cluster.nodes().stream()
        .map(ServerProcess::processorTime)
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static double median(List<double[]> runs, int column) {
    return runs.stream().mapToDouble(run -> run[column]).sorted().toArray()[runs.size() / 2];
  }
}
