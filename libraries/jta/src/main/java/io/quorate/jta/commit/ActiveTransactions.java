package io.quorate.jta.commit;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The transactions of this instance that are not left to [Recovery]. Thread-safe, but only one
/// thread at a time may observe.
public final class ActiveTransactions {
  private final Set<TransactionId> ids = ConcurrentHashMap.newKeySet();

  /// Those that have ended since [#observe]. Empty while nobody observes.
  private final Set<TransactionId> ended = ConcurrentHashMap.newKeySet();

  private volatile boolean isObserved;

  void add(TransactionId id) {
    ids.add(id);
  }

  void remove(TransactionId id) {
    if (isObserved) {
      ended.add(id);
    }
    ids.remove(id);
  }

  /// Begins to note what [#observed] returns.
  void observe() {
    ended.clear();
    isObserved = true;
  }

  /// All transactions that were active at any time since [#observe]. Ends the observation.
  Set<TransactionId> observed() {
    Set<TransactionId> all = new HashSet<>(ids);
    all.addAll(ended); // read last, because an id is added here before it is removed there
    isObserved = false;
    ended.clear();
    return all;
  }
}
