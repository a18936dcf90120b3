package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compacted;
import io.quorate.client.Deleted;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.Outcome;
import io.quorate.client.Watch;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.client.Written;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Clients delete a key, discard the history before that, and watch from there on. They must see
/// the deletion.
final class Compactions extends CheckedAnswers {
  /// If a server is silent for longer, the other clients go on.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  private final Environment environment;
  private final String prefix;
  private final AtomicLong keys = new AtomicLong();

  /// One client at a time, since another compaction would discard the deletion, too.
  private final AtomicBoolean isTaken = new AtomicBoolean();

  Compactions(Setup setup) {
    super(setup.name(), "no event is lost with the history");
    this.environment = setup.environment();
    this.prefix = setup.prefix();
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return () -> {
      if (isTaken.getAndSet(true)) {
        return true;
      }
      try {
        return step(connection, Bytes.utf8(prefix + keys.incrementAndGet()));
      } catch (EtcdException _) {
        return false;
      } finally {
        isTaken.set(false);
      }
    };
  }

  private boolean step(EtcdClient connection, Bytes key) throws InterruptedException {
    if (connection.put(key, Bytes.utf8("old")) instanceof Outcome.Done<Written>
        && connection.delete(key) instanceof Outcome.Done<Deleted>(var deleted)
        && connection.compact(deleted.revision()) instanceof Outcome.Done<Compacted>
        && connection.put(key, Bytes.utf8("new")) instanceof Outcome.Done<Written>) {
      see(connection, key, deleted.revision());
      return true;
    }
    return false;
  }

  private void see(EtcdClient connection, Bytes key, long deletion) throws InterruptedException {
    try (Watch watch =
        connection.watch(KeyRange.key(key), WatchOptions.DEFAULT.fromRevision(deletion))) {
      if (next(watch) instanceof WatchResult.Changed changed) {
        long first = changed.events().getFirst().revision();
        if (first != deletion) {
          broken.set(
              "%s was deleted with revision %d, and a watcher from there on got %d first"
                  .formatted(key.toUtf8(), deletion, first));
        }
        answers.incrementAndGet();
      }
    }
  }

  private WatchResult next(Watch watch) throws InterruptedException {
    Future<?> timer = environment.after(ANSWER_MAX, Runnable::run, watch::close);
    try {
      return watch.next();
    } finally {
      timer.cancel(false);
    }
  }
}
