package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.replica.GroupTrouble;
import io.quorate.api.replica.Groups;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The status of all groups that a member hosts.
///
/// @param hosted how many there are
/// @param led how many of them it leads
/// @param withoutLeader how many have no leader that it knows
/// @param lagging in how many it has lagged for an election timeout
/// @param slow in how many, as their leader, it takes more than a tenth of the election timeout to
///   reach a quorum
/// @param diverged in how many the states of replicas differ
/// @param troubled how many have any of these problems
/// @param troubles the worst of those
@API(status = STABLE)
public record HostedGroups(
    int hosted,
    int led,
    int withoutLeader,
    int lagging,
    int slow,
    int diverged,
    int troubled,
    List<Trouble> troubles) {
  /// The problems of a group, as a member sees them.
  ///
  /// @param keyspace the one that the group holds, if it holds one
  /// @param lagEntries how many committed entries the member has not applied, if it lags; else 0
  /// @param behind as in [ReplicaDescription]
  /// @param slowBroadcast the longest recent time in which the member has reached a quorum, if that
  ///   is too long; else zero
  /// @param diverged as in [ReplicaDescription]
  public record Trouble(
      long group,
      Optional<String> keyspace,
      boolean hasLeader,
      long lagEntries,
      Duration behind,
      Duration slowBroadcast,
      List<Long> diverged) {
    public Trouble {
      diverged = List.copyOf(diverged);
    }

    private static Trouble of(GroupTrouble message) {
      return new Trouble(
          message.getGroup(),
          Optional.of(message.getKeyspace()).filter(name -> !name.isEmpty()),
          message.getHasLeader(),
          message.getLagEntries(),
          Duration.ofMillis(message.getBehindMs()),
          Duration.of(message.getBroadcastUs(), ChronoUnit.MICROS),
          message.getDivergedList());
    }
  }

  public HostedGroups {
    troubles = List.copyOf(troubles);
  }

  static HostedGroups of(Groups message) {
    return new HostedGroups(
        message.getHosted(),
        message.getLed(),
        message.getWithoutLeader(),
        message.getLagging(),
        message.getSlow(),
        message.getDiverged(),
        message.getTroubled(),
        message.getTroublesList().stream().map(Trouble::of).toList());
  }
}
