package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Clients add elements to sets, each as a key, and read whole sets as a range of keys. In the end
/// every node is asked for every set, so no acknowledged key may be missing anywhere.
final class Sets extends Histories {
  /// Then the next set begins, so that a read stays short.
  private static final int ELEMENTS_MAX = 100;

  private final String prefix;
  private final AtomicInteger elements = new AtomicInteger();

  private final List<EtcdClient> connections;

  Sets(Setup setup) {
    super(setup.name(), "linearizable:set", null, setup.newHistory());
    this.prefix = setup.prefix();
    this.connections = setup.connections();
  }

  @Override
  void finish() {
    for (EtcdClient node : connections) {
      long process = history.newProcess();
      for (int set = 0; set <= elements.get() / ELEMENTS_MAX; set++) {
        read(node, process, set);
      }
    }
  }

  private boolean read(EtcdClient connection, long process, int set) {
    return history.read(
        process, Arrays.asList(set, null), () -> List.of(set, elements(connection, set)));
  }

  private List<Integer> elements(EtcdClient connection, int set) {
    return connection
        .getPrefix(Bytes.utf8(folder(set)), ReadLevel.LINEARIZABLE)
        .keyValues()
        .stream()
        .map(kv -> Integer.valueOf(kv.key().toUtf8().substring(folder(set).length())))
        .toList();
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new Client() {
      private long process = history.newProcess();

      @Override
      public boolean step() {
        return random.nextInt(3) == 0
            ? read(connection, process, elements.get() / ELEMENTS_MAX)
            : add();
      }

      private boolean add() {
        int element = elements.getAndIncrement();
        int set = element / ELEMENTS_MAX;
        history.call(process, "add", List.of(set, element));
        Outcome<Written> outcome =
            connection.put(Bytes.utf8(folder(set) + element), Bytes.utf8("x"));
        process = history.ended(process, "add", outcome, List.of(set, element));
        return outcome instanceof Outcome.Done<Written>;
      }
    };
  }

  private String folder(int set) {
    return "%s%d/".formatted(prefix, set);
  }
}
