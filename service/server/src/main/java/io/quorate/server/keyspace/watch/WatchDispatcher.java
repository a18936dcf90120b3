package io.quorate.server.keyspace.watch;

import io.quorate.kv.watch.EventEncoder;
import io.quorate.kv.watch.WatchLimits;
import io.quorate.kv.watch.WatchOutput;
import io.quorate.kv.watch.Watchers;
import io.quorate.memory.Account;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [Watchers] of one keyspace on worker threads, never on two at the same time. It runs
/// when something has changed, and when clients have requests.
///
/// @param <E> an encoded event
public final class WatchDispatcher<E> {
  private static final Logger LOG = LoggerFactory.getLogger(WatchDispatcher.class);

  private final ChangeFeed feed;
  private final Executor executor;
  private final EventEncoder<E> encoder;
  private final WatchLimits limits;
  private final Account memory;
  private final ConcurrentLinkedQueue<Consumer<Watchers<E>>> requests =
      new ConcurrentLinkedQueue<>();

  /// Why all watchers end, and later ones at once; null while the server runs.
  private volatile @Nullable String stopReason;

  /// Whether there are watchers, for other threads.
  private volatile boolean isFollowing;

  /// The number of wake-ups since the last run began; 0 while there is nothing to do.
  private final AtomicInteger wakeUps = new AtomicInteger();

  // Used by one thread at a time.
  private final ArrayDeque<Consumer<Watchers<E>>> accepted = new ArrayDeque<>();
  private final PendingMessages pending = new PendingMessages();
  private Watchers<E> watchers;
  private ChangeFeed.@Nullable Reader reader; // null without clients, to keep nothing in memory

  /// Without limits for the memory that it uses.
  public WatchDispatcher(ChangeFeed feed, Executor executor, EventEncoder<E> encoder) {
    this(feed, executor, encoder, WatchLimits.DEFAULT, new Account(Long.MAX_VALUE));
  }

  /// @param memory for messages with all changes of a large revision
  public WatchDispatcher(
      ChangeFeed feed,
      Executor executor,
      EventEncoder<E> encoder,
      WatchLimits limits,
      Account memory) {
    this.feed = feed;
    this.executor = executor;
    this.encoder = encoder;
    this.limits = limits;
    this.memory = memory;
    this.watchers = newWatchers(0);
  }

  private Watchers<E> newWatchers(long revision) {
    return new Watchers<>(encoder, revision, limits, this::whenMemory);
  }

  private void whenMemory(Runnable delivery) {
    memory.reserve(
        limits.messageBytesMax(),
        reservation ->
            submit(_ -> {
              try {
                delivery.run();
              } finally {
                reservation.close();
              }
            }));
  }

  /// Executes a request of a client. The watchers have received everything that this server had
  /// applied when the method was called. From any thread.
  public void submit(Consumer<Watchers<E>> request) {
    requests.add(request);
    wake();
  }

  /// To be used only by requests and outputs, which run in this dispatcher.
  public PendingMessages pendingMessages() {
    return pending;
  }

  /// Ends all watchers, and later ones at once, because the server stops.
  public void stop(String reason) {
    stopReason = reason;
    wake();
  }

  private void wake() {
    if (wakeUps.getAndIncrement() == 0) {
      start();
    }
  }

  private void start() {
    try {
      executor.execute(new Delivery(this));
    } catch (RejectedExecutionException _) {
      LOG.debug("no changes are delivered any more, because the server stops");
    }
  }

  boolean isShort() {
    return reader != null
        && requests.isEmpty()
        && accepted.isEmpty()
        && watchers.isNearlyDone(reader.after(watchers.revision()));
  }

  void run() {
    int seen = wakeUps.get();
    boolean isMore;
    try {
      isMore = deliver();
      pending.sendAll();
    } catch (RuntimeException | Error e) {
      LOG.error("failed to deliver changes to watchers: {}", e.toString(), e);
      endAll("quorate: this member failed to deliver changes");
      isMore = !accepted.isEmpty();
    }
    if (isMore) {
      start();
    } else if (wakeUps.addAndGet(-seen) != 0) {
      start();
    }
  }

  private boolean deliver() {
    for (var next = requests.poll(); next != null; next = requests.poll()) {
      accepted.add(next);
    }
    if (reader == null && accepted.isEmpty()) {
      return false;
    }
    ChangeFeed.Reader changes = reader == null ? begin() : reader;
    long known = feed.latest().revision();
    boolean isMore = watchers.advance(changes.after(watchers.revision()));
    while (watchers.revision() < known) {
      isMore = watchers.advance(changes.after(watchers.revision()));
    }
    isMore |= !accepted.isEmpty();
    while (!accepted.isEmpty()) {
      accepted.remove().accept(watchers);
    }
    isMore |= watchers.resumeInterrupted(feed.latest());
    String reason = feed.isEnded() ? feed.endReason() : stopReason;
    if (reason != null) {
      watchers.reportPositions();
      endAll(reason);
    } else if (watchers.isEmpty()) {
      pause();
    } else {
      watchers.reportPositionsIfDue(feed.latest().compactRevision());
    }
    return isMore;
  }

  /// Ends all watchers. Later ones begin anew, since the state may be inconsistent after a failure.
  private void endAll(String reason) {
    List<WatchOutput<E>> clients = watchers.removeAll();
    pause();
    for (WatchOutput<E> client : clients) {
      try {
        client.ended(reason);
      } catch (RuntimeException | Error e) {
        LOG.error("failed to end the watchers of a client: {}", e.toString(), e);
      }
    }
  }

  private void pause() {
    feed.onChange(() -> {});
    reader = null;
    isFollowing = false;
    watchers = newWatchers(0); // the former ones may keep old changes
  }

  /// Follows the changes from now on.
  private ChangeFeed.Reader begin() {
    feed.onChange(this::wake);
    ChangeFeed.Reader begun = feed.reader();
    reader = begun;
    isFollowing = true;
    watchers = newWatchers(feed.latest().revision());
    return begun;
  }

  /// Whether it has no watchers, and no requests that could add some. From any thread.
  public boolean isIdle() {
    return wakeUps.get() == 0 && !isFollowing;
  }

  /// Whether the replica was deleted. Then the dispatcher ends its watchers by itself.
  public boolean isEnded() {
    return feed.isEnded();
  }
}
