package io.quorate.workloads;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdException;
import io.quorate.client.Transactions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Two keyspaces of a workload, and its transactions over them.
final class Keyspaces implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Setup setup;
  private final List<String> names;
  private final List<Transactions> open = new CopyOnWriteArrayList<>();

  /// An earlier attempt may have created them although its client got no answer.
  Keyspaces(Setup setup) {
    this.setup = setup;
    String name = "%s-%s".formatted(setup.id(), setup.name());
    this.names = List.of(name + "-a", name + "-b");
    for (String keyspace : names) {
      if (setup.cluster().keyspaces().stream().noneMatch(each -> each.name().equals(keyspace))) {
        setup.cluster().createKeyspace(keyspace);
      }
    }
  }

  /// The keyspace of a key.
  String of(String key) {
    return names.get(Math.floorMod(key.hashCode(), names.size()));
  }

  List<String> names() {
    return names;
  }

  /// Transactions at these nodes, which are closed with this object.
  Transactions transactions(List<Endpoint> nodes) {
    Transactions transactions = setup.environment().transactions(nodes, TIMEOUT);
    open.add(transactions);
    return transactions;
  }

  @Override
  public void close() {
    open.forEach(Transactions::close);
    try {
      names.forEach(setup.cluster()::dropKeyspace);
    } catch (EtcdException _) {
      // The report says that the cluster does not answer any more.
    }
  }
}
