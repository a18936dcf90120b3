package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyValue;
import io.quorate.client.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Clients become leaders, and others ask who leads. A client must not believe that it leads when
/// another one does, and nobody may see an earlier leader after a later one.
///
/// Later leaders have higher fencing tokens.
final class Elections extends CheckedAnswers {
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final int CHECKS = 5;

  /// A leader that resigned at once would leave no time in which another one could wrongly believe
  /// that it leads, too.
  private static final int PAUSE_MILLIS = 5;

  private final ClientProcess process;
  private final Bytes election;

  /// The token of the latest leader that was seen.
  private final AtomicLong latest = new AtomicLong();

  Elections(Setup setup) {
    super(setup.name(), "one leader at a time");
    this.process = setup.process();
    this.election = Bytes.utf8(setup.prefix() + "leader");
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return () -> {
      try {
        if (random.nextInt(3) == 0) {
          lead(connection);
        } else {
          long before = latest.get();
          see(connection.leader(election).map(KeyValue::createRevision), before);
        }
        answers.incrementAndGet();
        return true;
      } catch (EtcdException _) {
        return false;
      }
    };
  }

  private void lead(EtcdClient connection) throws InterruptedException {
    try (Leadership own = connection.campaign(election, Bytes.utf8("x"), TTL)) {
      for (int i = 0; i < CHECKS; i++) {
        long before = latest.get();
        if (own.isHeld()) {
          see(Optional.of(own.fencingToken()), before);
        }
        process.pause(PAUSE_MILLIS);
      }
    }
  }

  /// @param token of a leader that somebody has seen now
  /// @param before the latest leader that was seen before
  private void see(Optional<Long> token, long before) {
    token.ifPresent(now -> {
      if (now < before) {
        broken.set("the leader of revision %d still led after that of %d".formatted(now, before));
      }
      latest.accumulateAndGet(now, Math::max);
    });
  }
}
