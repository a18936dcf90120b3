package io.quorate.migrate.etcd;

import io.quorate.client.EtcdException;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchOptions;
import io.quorate.client.WatchResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The changes of the source, fetched in advance, so that many small ones can be written together.
final class ChangeFeed implements AutoCloseable {
  /// A result has up to 2 MiB, or one revision.
  private static final int RESULTS = 32;

  private final Watch watch;
  private final BlockingQueue<WatchResult> results = new ArrayBlockingQueue<>(RESULTS);
  private final Thread reader = new Thread(this::read, "changes");
  private volatile @Nullable EtcdException failure;

  /// @param revision the first one to return
  ChangeFeed(Cluster source, long revision) throws InterruptedException {
    this.watch =
        source.ask(
            client -> client.watch(Cluster.ALL_KEYS, WatchOptions.DEFAULT.fromRevision(revision)));
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try {
      while (true) {
        results.put(watch.next());
      }
    } catch (EtcdException e) {
      failure = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  /// The next changes; none if there are none for a while.
  ///
  /// @return null if the source has compacted changes before they were fetched
  /// @throws EtcdException if the source ends the watch
  @Nullable List<WatchEvent> next(long waitMillis) throws InterruptedException {
    List<WatchResult> next = new ArrayList<>();
    WatchResult first = results.poll(waitMillis, TimeUnit.MILLISECONDS);
    if (first != null) {
      next.add(first);
      results.drainTo(next);
    } else if (failure != null) {
      throw failure;
    }
    List<WatchEvent> events = new ArrayList<>();
    for (WatchResult result : next) {
      if (!(result instanceof WatchResult.Changed changed)) {
        return null;
      }
      events.addAll(changed.events());
    }
    return events;
  }

  @Override
  public void close() {
    reader.interrupt();
    watch.close();
  }
}
