package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.checker.Nil;
import io.quorate.client.Compare;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyValue;
import io.quorate.client.Op;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Clients read, write, and compare and set a few keys.
final class Registers extends Histories {
  private static final int KEYS = 5;

  private final String prefix;
  private final AtomicInteger values = new AtomicInteger();

  Registers(Setup setup) {
    super(setup.name(), "linearizable:kv", Nil.NIL, setup.newHistory());
    this.prefix = setup.prefix();
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new RegisterClient(connection, random);
  }

  private final class RegisterClient implements Client {
    private final EtcdClient connection;
    private final RandomGenerator random;
    private long process = history.newProcess();

    /// The value that this client has read last, for the next comparison.
    private String seen = "";

    RegisterClient(EtcdClient connection, RandomGenerator random) {
      this.connection = connection;
      this.random = random;
    }

    @Override
    public boolean step() {
      String name = "r" + random.nextInt(KEYS);
      Bytes key = Bytes.utf8(prefix + name);
      return switch (random.nextInt(6)) {
        case 0, 1, 2 -> history.read(process, name, () -> read(key));
        case 3, 4 -> put(name, key);
        default -> compareAndSet(name, key);
      };
    }

    private @Nullable String read(Bytes key) {
      String value =
          connection
              .get(key, ReadLevel.LINEARIZABLE)
              .first()
              .map(KeyValue::value)
              .map(Bytes::toUtf8)
              .orElse(null);
      seen = value == null ? seen : value;
      return value;
    }

    private boolean put(String name, Bytes key) {
      String value = newValue();
      history.call(process, "write", List.of(name, value));
      return ended("write", connection.put(key, Bytes.utf8(value)));
    }

    private boolean compareAndSet(String name, Bytes key) {
      String value = newValue();
      history.call(process, "cas", List.of(name, List.of(seen, value)));
      Outcome<TxnResult> outcome =
          connection.txn(
              Txn.when(Compare.value(key, Compare.Relation.EQUAL, Bytes.utf8(seen)))
                  .then(Op.put(key, Bytes.utf8(value))));
      if (outcome instanceof Outcome.Done<TxnResult> done && !done.value().succeeded()) {
        history.failed(process, "cas");
        return true;
      }
      return ended("cas", outcome);
    }

    /// No value is written twice.
    private String newValue() {
      return "v" + values.incrementAndGet();
    }

    private boolean ended(String name, Outcome<?> outcome) {
      process = history.ended(process, name, outcome, null);
      return outcome instanceof Outcome.Done<?>;
    }
  }
}
