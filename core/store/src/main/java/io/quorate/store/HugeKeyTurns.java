package io.quorate.store;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Lets one command of a node at a time work with huge keys. Such a command holds several copies of
/// a key, and the entry of a deletion or revocation is too short to limit how many run together.
///
/// Owned by the node's thread.
final class HugeKeyTurns {
  /// The first keyspace has the turn. Each one has an action that tells it so.
  private final SequencedMap<ChangedPages, Runnable> queue = new LinkedHashMap<>();

  /// Whether a keyspace has the turn. If not, `onTurn` runs when it gets it.
  boolean tryTake(ChangedPages keyspace, Runnable onTurn) {
    queue.putIfAbsent(keyspace, onTurn);
    return hasTurn(keyspace);
  }

  /// Ends the turn of a keyspace, or its wait.
  void leave(ChangedPages keyspace) {
    boolean hadTurn = hasTurn(keyspace);
    queue.remove(keyspace);
    if (hadTurn && !queue.isEmpty()) {
      queue.firstEntry().getValue().run();
    }
  }

  private boolean hasTurn(ChangedPages keyspace) {
    return !queue.isEmpty() && queue.firstEntry().getKey().equals(keyspace);
  }
}
