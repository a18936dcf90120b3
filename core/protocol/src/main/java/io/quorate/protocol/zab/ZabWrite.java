package io.quorate.protocol.zab;

import io.quorate.protocol.Write;
import java.util.List;

/// What a follower writes before it answers.
public sealed interface ZabWrite extends Write {
  /// It follows no leader of an earlier epoch any more.
  record Promised(long epoch) implements ZabWrite {
    @Override
    public String toString() {
      return "promised " + epoch;
    }
  }

  /// It has accepted the leader of this epoch, whose history replaces its own.
  record Accepted(long epoch, List<Transaction> history) implements ZabWrite {
    public Accepted {
      history = List.copyOf(history);
    }

    @Override
    public String toString() {
      return "accepted " + epoch + " with " + history;
    }
  }

  /// It has appended a transaction to its history.
  record Appended(Transaction transaction) implements ZabWrite {
    @Override
    public String toString() {
      return "[" + transaction + "]";
    }
  }
}
