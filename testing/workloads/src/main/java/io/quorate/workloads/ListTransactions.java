package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Transactions that read lists and append to them.
abstract class ListTransactions extends Histories {
  private static final int KEYS = 4;
  private static final int OPERATIONS_MAX = 4;

  /// Then other keys follow, so that a list stays short.
  private static final int APPENDS_PER_KEY = 50;

  /// Somebody else has changed a key.
  static final Failure CONFLICT = new Failure("ABORTED", "a key has changed");

  private final AtomicInteger elements = new AtomicInteger();

  ListTransactions(Setup setup) {
    super(setup.name(), "strict-serializable:txn", null, setup.newHistory());
  }

  /// What a transaction does if it finds certain lists.
  ///
  /// @param results as for the history
  /// @param written the lists that it changes
  record Effect(List<List<Object>> results, Map<String, List<Integer>> written) {
    /// @param lists reads the list of a key
    static Effect of(List<List<Object>> planned, Function<String, List<Integer>> lists) {
      List<List<Object>> results = new ArrayList<>();
      Map<String, List<Integer>> written = new LinkedHashMap<>();
      for (List<Object> each : planned) {
        String key = (String) each.get(1);
        List<Integer> list = written.containsKey(key) ? written.get(key) : lists.apply(key);
        if (each.getFirst().equals("r")) {
          results.add(List.of("r", key, list));
        } else {
          written.put(key, Stream.concat(list.stream(), Stream.of((Integer) each.get(2))).toList());
          results.add(each);
        }
      }
      return new Effect(results, written);
    }
  }

  /// Executes a transaction.
  ///
  /// @return its results
  abstract Outcome<List<List<Object>>> execute(EtcdClient connection, List<List<Object>> planned);

  @Override
  public final Client client(EtcdClient connection, RandomGenerator random) {
    return new Client() {
      private long process = history.newProcess();

      @Override
      public boolean step() {
        List<List<Object>> planned = plan(random);
        history.call(process, "txn", planned);
        Outcome<List<List<Object>>> outcome = execute(connection, planned);
        process =
            history.ended(
                process,
                "txn",
                outcome,
                outcome instanceof Outcome.Done<List<List<Object>>>(var results) ? results : null);
        return outcome instanceof Outcome.Done || outcome.equals(new Outcome.Failed<>(CONFLICT));
      }
    };
  }

  private List<List<Object>> plan(RandomGenerator random) {
    List<List<Object>> planned = new ArrayList<>();
    int count = random.nextInt(1, OPERATIONS_MAX + 1);
    for (int i = 0; i < count; i++) {
      int generation = elements.get() / (KEYS * APPENDS_PER_KEY);
      String key = "%d-%d".formatted(generation, random.nextInt(KEYS));
      planned.add(
          random.nextBoolean()
              ? Arrays.asList("r", key, null)
              : List.of("append", key, elements.incrementAndGet()));
    }
    return planned;
  }

  static List<Integer> list(Bytes value) {
    return Stream.of(value.toUtf8().split(",", -1)).map(Integer::valueOf).toList();
  }

  static Bytes value(List<Integer> list) {
    return Bytes.utf8(String.join(",", list.stream().map(String::valueOf).toList()));
  }
}
