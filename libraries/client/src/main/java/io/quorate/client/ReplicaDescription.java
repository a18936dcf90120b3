package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.replica.DescribeResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apiguardian.api.API;

/// The status of a member's replica of a keyspace, and of all groups that it hosts.
///
/// @param role in the protocol, such as `leader`
/// @param leaderId the leader, as far as the replica knows; 0 if it knows none
/// @param commitIndex the last entry in its log that it knows to be committed
/// @param lagEntries how many entries it knows to be committed and has not applied
/// @param behind the age of its state: it has applied all that was committed this long ago, as far
///   as it knew then. Zero while it knows a leader and has applied everything. At most the time
///   since the server's start
/// @param leaderHeard how long ago it heard from the leader; absent if it knows none
/// @param confirmed its state has all writes that were acknowledged before this time; absent if a
///   leader has not confirmed that yet
/// @param snapshotIndex the last log index that its snapshot covers, or 0
/// @param diskBytes its size on the disk, with snapshots
/// @param broadcastTime the longest recent time in which it has reached a quorum, as a leader; else
///   zero
/// @param leadersLost how often a leader has failed or was replaced
/// @param hosted the time in which that was counted
/// @param leaseDriftPercent the clock drift that leases allow for; 0 without leases
/// @param leaderPriority its priority as a leader, from 0 to 100
/// @param diverged members whose state differs from that of the majority, or, if there is none,
///   from any other
/// @param groups all groups that the member hosts
@API(status = STABLE)
public record ReplicaDescription(
    long memberId,
    String role,
    long leaderId,
    long term,
    long revision,
    List<Long> voters,
    List<Long> learners,
    long commitIndex,
    long appliedIndex,
    long lagEntries,
    Duration behind,
    Optional<Duration> leaderHeard,
    Optional<Duration> confirmed,
    long snapshotIndex,
    long snapshotBytes,
    long diskBytes,
    Duration electionTimeout,
    Duration broadcastTime,
    long leadersLost,
    Duration hosted,
    int leaseDriftPercent,
    int leaderPriority,
    List<Long> diverged,
    HostedGroups groups) {
  public ReplicaDescription {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    diverged = List.copyOf(diverged);
  }

  static ReplicaDescription of(DescribeResponse response) {
    return new ReplicaDescription(
        response.getHeader().getMemberId(),
        response.getRole(),
        response.getLeader(),
        response.getHeader().getRaftTerm(),
        response.getHeader().getRevision(),
        response.getVotersList(),
        response.getLearnersList(),
        response.getCommitIndex(),
        response.getAppliedIndex(),
        response.getLagEntries(),
        Duration.ofMillis(response.getBehindMs()),
        response.hasLeaderHeardMs()
            ? Optional.of(Duration.ofMillis(response.getLeaderHeardMs()))
            : Optional.empty(),
        response.hasConfirmedMs()
            ? Optional.of(Duration.ofMillis(response.getConfirmedMs()))
            : Optional.empty(),
        response.getSnapshotIndex(),
        response.getSnapshotBytes(),
        response.getDiskBytes(),
        Duration.ofMillis(response.getElectionTimeoutMs()),
        Duration.of(response.getBroadcastUs(), ChronoUnit.MICROS),
        response.getLeadersLost(),
        Duration.ofMillis(response.getHostedMs()),
        response.getLeaseDriftPercent(),
        response.getLeaderPriority(),
        response.getDivergedList(),
        HostedGroups.of(response.getGroups()));
  }

  /// The election timeout divided by the broadcast time; absent if it has not led recently.
  public OptionalLong margin() {
    return broadcastTime.isZero()
        ? OptionalLong.empty()
        : OptionalLong.of(electionTimeout.toNanos() / broadcastTime.toNanos());
  }
}
