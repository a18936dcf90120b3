package io.quorate.runtime;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.Engine;
import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;

/// The status of a replica. Times are those of its node ([LiveNode#now]).
///
/// @param engine the status of the engine
/// @param hostedAt when the node began to host the group
/// @param appliedIndex the last entry that the state machine has applied
/// @param lagEntries the number of entries that the replica knows to be committed and has not
///   applied
/// @param currentAt everything that the replica had heard by then to be committed is applied
/// @param snapshotIndex the last entry that a durable snapshot covers, or 0
/// @param snapshotBytes the length of that snapshot's file
/// @param leadersSeen how often the replica has learnt of another leader since `hostedAt`
/// @param broadcastTime the longest recent time in which the replica has reached a quorum and got
///   its answers as a leader; zero if it has not led recently
/// @param isMarginLost whether that is more than a tenth of the election timeout, and the group is
///   not quiescent
/// @param divergence if replicas of the group have different states
@API(status = STABLE)
public record ReplicaStatus(
    Engine.Status engine,
    long hostedAt,
    long appliedIndex,
    long lagEntries,
    long currentAt,
    long snapshotIndex,
    long snapshotBytes,
    long leadersSeen,
    Duration broadcastTime,
    boolean isMarginLost,
    Optional<Divergence> divergence) {
  /// How old the state is, as far as the replica has heard from leaders: zero if it knows a leader
  /// and has applied everything that it has heard to be committed. The time before `hostedAt` is
  /// not counted.
  ///
  /// The state may be older by the time that a message takes, and by an election timeout if the
  /// leader has failed or is cut off.
  public Duration behind(long now) {
    boolean isCurrent = lagEntries == 0 && engine.leader().isPresent();
    return Duration.ofNanos(isCurrent ? 0 : now - currentAt);
  }

  /// Whether the replica has been behind for longer than this. One that is being written to is
  /// always a little behind.
  public boolean lags(long now, Duration patience) {
    return lagEntries > 0 && behind(now).compareTo(patience) > 0;
  }

  /// How often the replica has lost a leader since `hostedAt`, by a failure or a transfer.
  public long leadersLost() {
    return leadersSeen - (engine.leader().isPresent() ? 1 : 0);
  }
}
