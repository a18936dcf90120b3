package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.KeyspacePlacement;
import io.quorate.api.keyspace.MemberPlacement;
import io.quorate.api.keyspace.PlacementPolicy;
import io.quorate.api.keyspace.PlacementResponse;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;

/// Where the replicas of the keyspaces are, as far as the node that was asked knows.
///
/// @param keyspaces by name; the default one comes first
@API(status = STABLE)
public record ClusterPlacement(Policy policy, List<Member> members, List<ReplicaSet> keyspaces) {
  public ClusterPlacement {
    members = List.copyOf(members);
    keyspaces = List.copyOf(keyspaces);
  }

  /// The cluster's rules for placing replicas.
  ///
  /// @param defaultReplicas of a new keyspace; 0 for a replica on every member
  /// @param paused whether no new move begins
  /// @param replaceAfter how long a member may be down before its replicas are replaced
  /// @param concurrentMoves the largest number of keyspaces that move at a time
  public record Policy(
      int defaultReplicas, boolean paused, Duration replaceAfter, int concurrentMoves) {
    static Policy of(PlacementPolicy message) {
      return new Policy(
          message.getDefaultReplicas(),
          message.getPaused(),
          Duration.ofMillis(message.getReplaceAfterMillis()),
          message.getConcurrentMoves());
    }
  }

  /// A member of the cluster.
  ///
  /// @param name empty until its first start
  /// @param zone empty for none
  /// @param draining whether it gives up its replicas
  public record Member(
      long id, String name, String zone, List<String> clientUrls, boolean draining, boolean up) {
    public Member {
      clientUrls = List.copyOf(clientUrls);
    }

    static Member of(MemberPlacement message) {
      return new Member(
          message.getId(),
          message.getName(),
          message.getZone(),
          message.getClientUrlsList(),
          message.getDraining(),
          message.getUp());
    }
  }

  /// The replicas of one keyspace, by the ids of their members.
  ///
  /// @param wantedReplicas 0 for a replica on every member
  /// @param replicas including those that join and leave
  /// @param leader 0 if none is known
  /// @param joining the targets of the running move that do not vote yet
  /// @param leaving the members that give up their replica when the running move ends
  /// @param underReplicated whether fewer voters are up than the keyspace should have
  /// @param lostMajority whether no majority of the voters is up
  /// @param restoring whether it refuses clients until a restore has filled it
  public record ReplicaSet(
      String name,
      long group,
      int wantedReplicas,
      List<Long> replicas,
      long leader,
      boolean moving,
      List<Long> joining,
      List<Long> leaving,
      boolean underReplicated,
      boolean lostMajority,
      boolean restoring) {
    public ReplicaSet {
      replicas = List.copyOf(replicas);
      joining = List.copyOf(joining);
      leaving = List.copyOf(leaving);
    }

    static ReplicaSet of(KeyspacePlacement message) {
      return new ReplicaSet(
          message.getName(),
          message.getGroup(),
          message.getWantedReplicas(),
          message.getReplicasList(),
          message.getLeader(),
          message.getMoving(),
          message.getJoiningList(),
          message.getLeavingList(),
          message.getUnderReplicated(),
          message.getLostMajority(),
          message.getRestoring());
    }
  }

  static ClusterPlacement of(PlacementResponse response) {
    return new ClusterPlacement(
        Policy.of(response.getPolicy()),
        response.getMembersList().stream().map(Member::of).toList(),
        response.getKeyspacesList().stream().map(ReplicaSet::of).toList());
  }
}
