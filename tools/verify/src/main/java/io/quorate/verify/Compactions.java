package io.quorate.verify;

import io.quorate.bytes.Bytes;
import io.quorate.client.Compacted;
import io.quorate.client.Deleted;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.Outcome;
import io.quorate.client.Watch;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import io.quorate.client.Written;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Clients delete a key, discard the history before that, and watch from there on. They must see
/// the deletion.
final class Compactions extends CheckedAnswers {
  private static final int ANSWER_SECONDS = 5;

  private final String prefix;
  private final AtomicLong keys = new AtomicLong();

  Compactions(String prefix) {
    super("compactions", "no event is lost with the history");
    this.prefix = prefix;
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return () -> {
      try {
        return step(connection, Bytes.utf8(prefix + keys.incrementAndGet()));
      } catch (EtcdException _) {
        return false;
      }
    };
  }

  /// One at a time, since another compaction would discard the deletion, too.
  private synchronized boolean step(EtcdClient connection, Bytes key) throws InterruptedException {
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
      if (next(watch).orElse(null) instanceof WatchResult.Changed changed) {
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

  /// The next changes, unless the server is silent: then the others must go on.
  private static Optional<WatchResult> next(Watch watch) throws InterruptedException {
    try {
      return Optional.of(watch.nextAsync().get(ANSWER_SECONDS, TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException _) {
      return Optional.empty();
    }
  }
}
