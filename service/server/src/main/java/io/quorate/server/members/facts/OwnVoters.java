package io.quorate.server.members.facts;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// How many members vote in the cluster's own groups. The planner chooses them. Pure.
///
/// A group survives the loss of a zone if that has fewer than half of the voters. With members in
/// the zones a, b, c and a, four voters would not, and three do.
public final class OwnVoters {
  /// All voting members of the cluster.
  public static final int ALL = 0;

  /// If there is a default number of replicas.
  private static final int MAX = 5;

  private OwnVoters() {}

  /// The number without regard to zones.
  public static int count(PlacementSettings settings, List<Member> members) {
    long voting = members.stream().filter(member -> !member.learner()).count();
    return settings.defaultReplicas() > 0 && voting >= MAX ? MAX : ALL;
  }

  /// The number while members may be about to name their zones: at least as many as vote now.
  public static int countWithoutLowering(PlacementSettings settings, List<Member> members) {
    if (settings.voters().isEmpty()) {
      return count(settings, members);
    }
    int byZones = countByZones(settings, members);
    return byZones == ALL ? ALL : Math.max(byZones, settings.voters().size());
  }

  /// The highest number, up to [#count], at which no zone needs to have half of the voters. With
  /// fewer than three zones there is none, and the zones do not matter.
  ///
  /// Members that are down count, so that the voters stay while a zone is lost. Members that have
  /// never started do not, since their zones are not known.
  public static int countByZones(PlacementSettings settings, List<Member> members) {
    int usual = count(settings, members);
    List<NodeId> started =
        members.stream()
            .filter(member -> !member.learner() && member.hasStarted())
            .map(member -> new NodeId(member.id()))
            .toList();
    if (started.stream().map(settings::zoneOf).allMatch(String::isEmpty)) {
      return usual;
    }
    Collection<Long> zoneSizes =
        started.stream()
            .filter(id -> !settings.draining().contains(id))
            .collect(
                Collectors.groupingBy(
                    id -> settings.zoneOf(id).isEmpty() ? id : settings.zoneOf(id),
                    Collectors.counting()))
            .values();
    for (int voters = usual == ALL ? started.size() : usual; voters >= 3; voters--) {
      int perZoneMax = (voters - 1) / 2;
      if (zoneSizes.stream().mapToLong(size -> Math.min(size, perZoneMax)).sum() >= voters) {
        return voters == started.size() && usual == ALL ? ALL : voters;
      }
    }
    return usual;
  }
}
