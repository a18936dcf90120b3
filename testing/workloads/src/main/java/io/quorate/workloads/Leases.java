package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/// Clients keep keys with leases, and look whether they exist. While a client's last renewal is
/// younger than the lease's time to live, its key must be there. Now and then a client disappears,
/// and in the end all do. Then their keys must disappear, too.
final class Leases extends CheckedAnswers {
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// A new leader may let each lease last for its whole time again.
  private static final Duration END_MAX = Duration.ofMinutes(1);

  private static final int STEPS_OF_CLIENT = 50;

  /// The servers end the leases at a time of their own. Until then, reading without a pause would
  /// only keep them busy.
  private static final int POLL_MILLIS = 100;

  private final String prefix;
  private final Setup setup;
  private final AtomicLong keys = new AtomicLong();

  Leases(Setup setup) {
    super(setup.name(), "no lease ends early, or never");
    this.setup = setup;
    this.prefix = setup.prefix();
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new Client() {
      private EtcdClient own = setup.environment().client(List.of(connection.endpoint()), TIMEOUT);
      private Optional<Lease> lease = Optional.empty();
      private Bytes key = Bytes.EMPTY;

      @Override
      public boolean step() {
        try {
          if (random.nextInt(STEPS_OF_CLIENT) == 0) {
            own.close(); // which does not end the lease
            own = setup.environment().client(List.of(connection.endpoint()), TIMEOUT);
            lease = Optional.empty();
          }
          return lease.filter(Lease::isAlive).isPresent() ? look() : begin();
        } catch (EtcdException _) {
          return false;
        }
      }

      private boolean begin() {
        lease = Optional.empty();
        key = Bytes.utf8(prefix + keys.incrementAndGet());
        Lease granted = own.lease(TTL);
        if (own.put(key, Bytes.utf8("x"), granted) instanceof Outcome.Done<Written>) {
          lease = Optional.of(granted);
        }
        return lease.isPresent();
      }

      private boolean look() {
        boolean exists = own.get(key, ReadLevel.LINEARIZABLE).first().isPresent();
        answers.incrementAndGet();
        if (!exists && lease.filter(Lease::isAlive).isPresent()) {
          broken.set(
              "%s does not exist, although its lease was renewed less than %d seconds ago"
                  .formatted(key.toUtf8(), TTL.toSeconds()));
        }
        return true;
      }

      @Override
      public void close() {
        own.close();
      }
    };
  }

  @Override
  public Judgement judge() {
    AtomicReference<Optional<String>> left = new AtomicReference<>(Optional.empty());
    setup.await(END_MAX, POLL_MILLIS, () -> left.updateAndGet(_ -> left()).isEmpty());
    left.get()
        .ifPresent(key ->
            broken.compareAndSet(
                "", "%s still exists %d s after its client".formatted(key, END_MAX.toSeconds())));
    return super.judge();
  }

  /// A key that exists although all clients have gone, or that cannot be read.
  private Optional<String> left() {
    String last = "any key of " + prefix;
    for (EtcdClient each : setup.connections()) {
      try {
        return each.getPrefix(Bytes.utf8(prefix), ReadLevel.LINEARIZABLE).keyValues().stream()
            .map(kv -> kv.key().toUtf8())
            .findFirst();
      } catch (EtcdException _) {
        // The next one may answer.
      }
    }
    return Optional.of(last);
  }
}
