package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Content;

/// What is proposed for a slot. It stays the same when another leader proposes it again.
///
/// The epoch makes the promise of [Content.NoOp] true: no command of an earlier leader is executed
/// after a leader's no-op. An acceptor may still hold such a command in a later slot, and a later
/// leader may find it there and get it chosen. But a value after one of a higher epoch is void. All
/// learners see that, because they read the log in order ([Learner]).
///
/// @param epoch the round of the ballot in which the value was first proposed, see [Ballot#next]
public record Value(long epoch, Content content) {
  /// Fills a slot in which no value can have been chosen.
  static final Value EMPTY = new Value(0, new Content.Empty());

  @Override
  public String toString() {
    return content.toString();
  }
}
