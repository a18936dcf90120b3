package io.quorate.protocol.repair;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import java.util.Set;

/// What a replica does for its [PartSearch].
public sealed interface SearchEffect {
  /// Sends a request.
  record Ask(NodeId member, long number, Bytes question) implements SearchEffect {}

  /// Passes what the state machine misses now to [PartSearch#ask].
  record NextQuestion() implements SearchEffect {}

  /// Passes the answer to the state machine, and then calls [PartSearch#taken].
  record Take() implements SearchEffect {}

  /// Passes the answer to the state machine, although it is for an earlier question.
  record TakeLate() implements SearchEffect {}

  /// Continues with the state of a member that has executed the command that waits here.
  record FetchState(NodeId member, long atLeast) implements SearchEffect {}

  /// Tells [PartSearch#givenUp] whether a restart would miss the part, too, and begin after this
  /// entry or a later one. If not, sees to it that this will be so.
  record GiveUp(long index) implements SearchEffect {}

  /// Every member executes the commands after this entry without the part.
  record Lost(long since) implements SearchEffect {}

  /// No member has sent the part, and it is not lost.
  ///
  /// @param silent the members that have not answered
  /// @param undecided those that lack it, and have not given it up
  record NotFound(Set<NodeId> silent, Set<NodeId> undecided) implements SearchEffect {}
}
