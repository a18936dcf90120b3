package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.EtcdClient;
import io.quorate.client.Failure;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Outcome;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Transactions in one keyspace. Each reads all its keys at once, and writes if nobody has changed
/// them since.
final class Appends extends ListTransactions {
  private final String prefix;

  Appends(Setup setup) {
    super(setup);
    this.prefix = setup.prefix();
  }

  @Override
  Outcome<List<List<Object>>> execute(EtcdClient connection, List<List<Object>> planned) {
    List<String> keys = planned.stream().map(each -> (String) each.get(1)).distinct().toList();
    return switch (connection.txn(
        Txn.when().then(keys.stream().map(this::read).toArray(Op[]::new)))) {
      case Outcome.Done<TxnResult>(var read) -> {
        Map<String, Optional<KeyValue>> found = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
          found.put(keys.get(i), read.found().get(i).first());
        }
        yield write(connection, planned, found);
      }
      case Outcome.Failed<TxnResult>(Failure failure) -> new Outcome.Failed<>(failure);
      case Outcome.Unknown<TxnResult>(Failure failure) -> new Outcome.Failed<>(failure);
    };
  }

  private Op read(String key) {
    return Op.get(key(key));
  }

  private Outcome<List<List<Object>>> write(
      EtcdClient connection, List<List<Object>> planned, Map<String, Optional<KeyValue>> found) {
    Effect effect =
        Effect.of(
            planned,
            key ->
                found
                    .getOrDefault(key, Optional.empty())
                    .map(KeyValue::value)
                    .map(ListTransactions::list)
                    .orElse(List.of()));
    if (effect.written().isEmpty()) {
      return new Outcome.Done<>(effect.results());
    }
    List<Compare> unchanged = new ArrayList<>();
    found.forEach((key, kv) ->
        unchanged.add(
            Compare.modRevision(
                key(key), Compare.Relation.EQUAL, kv.map(KeyValue::modRevision).orElse(0L))));
    List<Op> puts = new ArrayList<>();
    effect.written().forEach((key, list) -> puts.add(Op.put(key(key), value(list))));
    return connection
        .txn(Txn.when(unchanged.toArray(Compare[]::new)).then(puts.toArray(Op[]::new)))
        .then(result ->
            result.succeeded()
                ? new Outcome.Done<>(effect.results())
                : new Outcome.Failed<>(CONFLICT));
  }

  private Bytes key(String name) {
    return Bytes.utf8(prefix + name);
  }
}
