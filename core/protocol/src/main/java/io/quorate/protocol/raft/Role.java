package io.quorate.protocol.raft;

import io.quorate.protocol.Engine;
import io.quorate.protocol.leadership.EngineRole;
import java.util.Optional;

/// What a server is at the moment (Raft figure 4, with pre-vote between follower and candidate).
/// Messages reach a role in its own term only; [Raft] handles the others.
///
/// | from \ to | follower | pre-candidate | candidate | leader |
/// | --- | --- | --- | --- | --- |
/// | follower | newer term | election timer | asked by the leader | - |
/// | pre-candidate | leader heard, newer term, refused | timer again | a quorum would vote | - |
/// | candidate | leader heard, newer term, refused | timer again | - | a quorum voted |
/// | leader | newer term, quorum lost, removed | - | - | - |
sealed interface Role extends EngineRole<RaftMessage>
    permits Follower, PreCandidate, Candidate, Leader {
  /// A snapshot of another server was installed, or was not needed any more.
  default void installed() {}

  /// The log has dropped entries that a snapshot covers.
  default void compacted() {}

  /// See [Engine#lastRound].
  default Optional<Engine.Round> lastRound() {
    return Optional.empty();
  }

  /// Whether the role has to know as soon as a write is durable.
  default boolean needsWriteCompletions() {
    return false;
  }
}
