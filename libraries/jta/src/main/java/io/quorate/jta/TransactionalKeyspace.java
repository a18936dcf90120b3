package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.jta.commit.KeyChanges;
import java.util.Optional;
import org.apiguardian.api.API;

/// A keyspace of the cluster, as a part of the transaction of the calling thread. What the
/// transaction writes takes effect in the same moment as its decision.
///
/// If a key that the transaction has read has changed by then, the transaction is rolled back.
/// Thread-safe.
@API(status = STABLE)
public final class TransactionalKeyspace {
  private final Manager manager;
  private final EtcdClient client;
  private final String name;

  TransactionalKeyspace(Manager manager, EtcdClient client, String name) {
    this.manager = manager;
    this.client = client;
    this.name = name;
  }

  /// The value of a key, as this transaction sees it.
  ///
  /// @throws io.quorate.client.EtcdException if the cluster does not answer
  /// @throws IllegalStateException if this thread has no transaction
  public Optional<Bytes> get(Bytes key) {
    KeyChanges changes = manager.required().keyChanges();
    KeyChanges.Key id = new KeyChanges.Key(name, key);
    Optional<Bytes> written = changes.writes().get(id);
    return written != null ? written : changes.reads().computeIfAbsent(id, absent -> read(key));
  }

  private Optional<Bytes> read(Bytes key) {
    return client.get(key, ReadLevel.LINEARIZABLE).keyValues().stream()
        .map(KeyValue::value)
        .findFirst();
  }

  /// @throws IllegalStateException if this thread has no transaction
  public void put(Bytes key, Bytes value) {
    write(key, Optional.of(value));
  }

  /// @throws IllegalStateException if this thread has no transaction
  public void delete(Bytes key) {
    write(key, Optional.empty());
  }

  private void write(Bytes key, Optional<Bytes> value) {
    manager.required().keyChanges().writes().put(new KeyChanges.Key(name, key), value);
  }
}
