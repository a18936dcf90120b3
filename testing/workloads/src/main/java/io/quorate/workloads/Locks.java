package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyValue;
import io.quorate.client.Lock;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// Clients take a lock, read a counter, and write the next number. If two of them ever believe that
/// they hold the lock, and both write, the history is not that of a register with compare and set.
///
/// With `fenced`, the lock's key is compared by each write, so a client that was paused until its
/// lease had ended cannot write. Without, nothing protects the counter from such a client: this is
/// how most programs use locks.
final class Locks extends Histories {
  private static final Duration TTL = Duration.ofSeconds(2);

  private final String prefix;
  private final boolean isFenced;

  Locks(Setup setup, boolean isFenced) {
    super(setup.name(), "linearizable:cas-register", 0L, setup.newHistory());
    this.prefix = setup.prefix();
    this.isFenced = isFenced;
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    Bytes counter = Bytes.utf8(prefix + "counter");
    return new Client() {
      private long process = history.newProcess();

      @Override
      public boolean step() throws InterruptedException {
        try (Lock lock = connection.lock(Bytes.utf8(prefix + "lock"), TTL)) {
          int before =
              connection
                  .get(counter, ReadLevel.LINEARIZABLE)
                  .first()
                  .map(KeyValue::value)
                  .map(value -> Integer.valueOf(value.toUtf8()))
                  .orElse(0);
          history.call(process, "cas", List.of(before, before + 1));
          Bytes next = Bytes.utf8(String.valueOf(before + 1));
          Outcome<Written> outcome =
              isFenced ? lock.put(counter, next) : connection.put(counter, next);
          process = history.ended(process, "cas", outcome, List.of(before, before + 1));
          return true;
        } catch (EtcdException _) {
          return false; // no lock, or no answer to the read: nothing was written
        }
      }
    };
  }
}
