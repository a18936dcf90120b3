package io.quorate.kv.watch;

import io.quorate.kv.Changes;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The watchers of one client, which share its connection.
public final class WatchStream<E> {
  final WatchOutput<E> output;
  final Map<Long, Watcher<E>> watchers = new LinkedHashMap<>();

  /// Watchers that wait until the client keeps up again.
  final Set<Watcher<E>> late = new LinkedHashSet<>();

  /// The clients of which some watchers wait for a value that cannot be read, each with the state
  /// of the store that lacks it.
  private final Map<WatchStream<E>, Changes> interrupted;

  /// The watcher that has received a part of a revision, and not yet all of it. Until then the
  /// others are late: etcd's client loses parts between which something else arrives.
  @Nullable Watcher<E> divided;

  WatchStream(WatchOutput<E> output, Map<WatchStream<E>, Changes> interrupted) {
    this.output = output;
    this.interrupted = interrupted;
  }

  /// Lets a watcher wait until another state of the store has the value that it needs.
  void interrupt(Watcher<E> watcher, Changes state) {
    late.add(watcher);
    interrupted.put(this, state);
  }
}
