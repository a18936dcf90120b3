package io.quorate.verify;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Transactions over two keyspaces.
final class KeyspaceTransactions extends ListTransactions {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<String> keyspaces;
  private final EtcdClient owner;

  /// One for each client's node.
  private final Map<EtcdClient, Transactions> transactions = new ConcurrentHashMap<>();

  /// @param name for keyspaces that nobody else has
  /// @param owner creates and drops them; the caller closes it after this workload
  KeyspaceTransactions(String name, EtcdClient owner, HistoryWriter history) {
    super("transactions", history);
    this.keyspaces = List.of(name + "-a", name + "-b");
    this.owner = owner;
    keyspaces.forEach(this::create);
  }

  /// An earlier attempt may have created it although its client got no answer.
  private void create(String keyspace) {
    if (owner.keyspaces().stream().noneMatch(each -> each.name().equals(keyspace))) {
      owner.createKeyspace(keyspace);
    }
  }

  @Override
  Outcome<List<List<Object>>> execute(EtcdClient connection, List<List<Object>> planned) {
    return transactions
        .computeIfAbsent(connection, node -> Transactions.of(List.of(node.endpoint()), TIMEOUT))
        .run(attempt -> {
          Effect effect =
              Effect.of(
                  planned,
                  key ->
                      attempt
                          .get(keyspace(key), Bytes.utf8(key))
                          .map(ListTransactions::list)
                          .orElse(List.of()));
          effect
              .written()
              .forEach((key, list) -> attempt.put(keyspace(key), Bytes.utf8(key), value(list)));
          return effect.results();
        });
  }

  private String keyspace(String key) {
    return keyspaces.get(key.hashCode() % 2 == 0 ? 0 : 1);
  }

  @Override
  public void close() {
    super.close();
    transactions.values().forEach(Transactions::close);
    try {
      keyspaces.forEach(owner::dropKeyspace);
    } catch (EtcdException _) {
      // The report says that the cluster does not answer any more.
    }
  }
}
