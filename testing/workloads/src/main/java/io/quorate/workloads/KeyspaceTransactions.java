package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Transactions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Transactions over two keyspaces.
final class KeyspaceTransactions extends ListTransactions {
  private final Keyspaces keyspaces;

  /// One for each client's node.
  private final Map<Endpoint, Transactions> transactions = new ConcurrentHashMap<>();

  KeyspaceTransactions(Setup setup) {
    super(setup);
    this.keyspaces = new Keyspaces(setup);
  }

  @Override
  Outcome<List<List<Object>>> execute(EtcdClient connection, List<List<Object>> planned) {
    return transactions
        .computeIfAbsent(connection.endpoint(), node -> keyspaces.transactions(List.of(node)))
        .run(attempt -> {
          Effect effect =
              Effect.of(
                  planned,
                  key ->
                      attempt
                          .get(keyspaces.of(key), Bytes.utf8(key))
                          .map(ListTransactions::list)
                          .orElse(List.of()));
          effect
              .written()
              .forEach((key, list) -> attempt.put(keyspaces.of(key), Bytes.utf8(key), value(list)));
          return effect.results();
        });
  }

  @Override
  public void close() {
    super.close();
    keyspaces.close();
  }
}
