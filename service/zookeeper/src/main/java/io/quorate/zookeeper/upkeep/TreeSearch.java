package io.quorate.zookeeper.upkeep;

import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.TreeReader;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongRead;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Searches the nodes of a tree again and again, on another thread, because parts of them may be in
/// files. Only the leader of the keyspace does it.
///
/// Used on the node's thread.
public final class TreeSearch<T> {
  private static final Logger LOG = LoggerFactory.getLogger(TreeSearch.class);

  private final Keyspace keyspace;
  private final Scheduler scheduler;
  private final Task<T> task;
  private boolean isBusy;

  /// What is searched for.
  interface Task<T> {
    /// For the log.
    String subject();

    /// Whether there may be any. Must be quick.
    boolean canFind(KvStore store);

    /// Called on another thread.
    List<T> find(TreeReader nodes);

    /// Called on any thread, also with nothing. After a failure, the next search may find more.
    void found(List<T> found);

    /// The time until the next search.
    ///
    /// @param took the time that this one has taken
    Duration pause(Duration took);
  }

  public TreeSearch(Keyspace keyspace, Scheduler scheduler, Task<T> task) {
    this.keyspace = keyspace;
    this.scheduler = scheduler;
    this.task = task;
  }

  /// To be called regularly.
  public void tick() {
    if (!isBusy && keyspace.status().engine().leads()) {
      isBusy = true;
      keyspace.keys().query(Consistency.SERIALIZABLE, this::begin, this::proceed);
    }
  }

  private Optional<LongRead> begin(KvStore store) {
    return task.canFind(store)
        ? Optional.of(keyspace.views().newRead(() -> false).begin(store))
        : Optional.empty();
  }

  private void proceed(Outcome<Optional<LongRead>> begun) {
    if (begun instanceof Outcome.Done(Optional<LongRead> read, _) && read.isPresent()) {
      scheduler.runInBackground(() -> search(read.get()));
    } else {
      task.found(List.of());
      isBusy = false;
    }
  }

  private void search(LongRead read) {
    long begun = scheduler.nanoTime();
    List<T> found = find(read);
    Duration took = Duration.ofNanos(scheduler.nanoTime() - begun);
    task.found(found);
    scheduler.schedule(task.pause(took), () -> isBusy = false);
  }

  private List<T> find(LongRead read) {
    try {
      return task.find(read.view().nodes());
    } catch (RuntimeException e) {
      LOG.info("cannot look for {}: {}", task.subject(), e.toString());
      return List.of();
    } finally {
      read.end();
    }
  }
}
