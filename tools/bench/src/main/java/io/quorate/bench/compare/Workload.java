package io.quorate.bench.compare;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// A workload of a comparison: one kind of request, from many clients or from one.
///
/// @param operation the kind of request
/// @param single one client on one connection, for `put`, `range`, `scan` and `txn`
record Workload(String operation, boolean single) {
  private static final String SCAN = "scan";
  private static final List<String> REQUESTS = List.of("put", "range", SCAN, "txn");
  private static final String WATCH = "watch";
  private static final String LEASE = "lease";

  /// This one is not a load from another process: see [StoreWorkload].
  static final String STORE = "store";

  /// Neither is this one: see [KubernetesWorkload].
  static final String KUBERNETES = "kubernetes";

  /// See [NodeLeaseWorkload].
  static final String NODE_LEASES = "node-leases";

  /// How many keys a request of `scan` reads.
  static final int SCANNED_KEYS = 500;

  private static final String SINGLE = "-1";
  private static final int CLIENTS = 1_000;
  private static final int SCANNING_CLIENTS = 100;
  private static final int CONNECTIONS = 100;
  private static final int STREAMS = 10;
  private static final int LEASES = 100_000;

  /// An event costs much less than a request, and each put is one for every watcher.
  private static final int PUTS_DIVISOR = 10;

  private static final int WARM_UP_PUTS_DIVISOR = 100;

  /// A scan costs much more than a request for one key.
  private static final int SCAN_DIVISOR = 50;

  /// A single client gets a fraction of the requests, since it cannot keep a cluster busy.
  private static final int SINGLE_DIVISOR = 20;

  /// Reads `put` or `put-1`.
  ///
  /// @throws IllegalArgumentException naming the text and what is allowed
  static Workload parse(String text) {
    boolean single = text.endsWith(SINGLE);
    String operation = single ? text.substring(0, text.length() - SINGLE.length()) : text;
    if (!names().contains(text)) {
      throw new IllegalArgumentException(
          "unknown workload \"%s\": expected %s".formatted(text, String.join(", ", names())));
    }
    return new Workload(operation, single);
  }

  /// Reads a comma-separated list.
  ///
  /// @throws IllegalArgumentException as [#parse]
  static List<Workload> parseList(String text) {
    return Arrays.stream(text.split(",", -1)).map(String::strip).map(Workload::parse).toList();
  }

  private static List<String> names() {
    return Stream.concat(
            REQUESTS.stream().flatMap(name -> Stream.of(name, name + SINGLE)),
            Stream.of(WATCH, LEASE, STORE, KUBERNETES, NODE_LEASES))
        .toList();
  }

  String name() {
    return single ? operation + SINGLE : operation;
  }

  /// Whether a separate process sends the load, in rounds.
  boolean isLoad() {
    return !List.of(STORE, KUBERNETES, NODE_LEASES).contains(operation);
  }

  /// Whether each request writes a key.
  boolean writesKeys() {
    return List.of("put", "txn").contains(operation);
  }

  private String subcommand() {
    return operation.equals(SCAN) ? "range" : operation;
  }

  /// Watchers or leases, if it is about them.
  int clients() {
    return single
        ? 1
        : switch (operation) {
          case LEASE -> LEASES;
          case SCAN -> SCANNING_CLIENTS;
          default -> CLIENTS;
        };
  }

  int connections() {
    return single ? 1 : List.of(WATCH, LEASE).contains(operation) ? STREAMS : CONNECTIONS;
  }

  /// @param manyRequests the number of requests with many clients
  long requests(long manyRequests) {
    int divisor = operation.equals(SCAN) ? SCAN_DIVISOR : single ? SINGLE_DIVISOR : 1;
    return Math.max(1, manyRequests / divisor);
  }

  /// The arguments of `quorate`.
  ///
  /// @param manyRequests as in [#requests]
  List<String> arguments(String endpoints, long manyRequests, long warmUp, int valueSize) {
    long puts = Math.max(1, manyRequests / PUTS_DIVISOR);
    List<?> load =
        switch (operation) {
          case LEASE -> List.of("--leases", clients());
          case WATCH ->
              List.of(
                  "--watchers",
                  clients(),
                  "--puts",
                  puts,
                  "--warm-up",
                  warmUp / WARM_UP_PUTS_DIVISOR,
                  "--value-size",
                  valueSize);
          case SCAN ->
              List.of(
                  "--keys",
                  SCANNED_KEYS,
                  "--clients",
                  clients(),
                  "--total",
                  requests(manyRequests),
                  "--warm-up",
                  warmUp / SCAN_DIVISOR,
                  "--value-size",
                  valueSize);
          default ->
              List.of(
                  "--clients",
                  clients(),
                  "--total",
                  requests(manyRequests),
                  "--warm-up",
                  warmUp,
                  "--value-size",
                  valueSize);
        };
    return Stream.of(
            List.of(
                "bench", subcommand(), "--endpoints", endpoints, "--connections", connections()),
            load)
        .flatMap(List::stream)
        .map(String::valueOf)
        .toList();
  }
}
