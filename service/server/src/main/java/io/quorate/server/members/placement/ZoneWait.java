package io.quorate.server.members.placement;

import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.PlacementSettings;
import java.time.Duration;
import java.util.List;

/// The time in which voting members may be about to name their zones. Without it, five founders in
/// the zones a, b, c, a and b would have only three [io.quorate.server.members.facts.OwnVoters]
/// until the last one has done so.
final class ZoneWait {
  private final Duration limit;
  private List<Member> awaited = List.of();
  private long sinceNanos;

  /// @param limit begins anew with each change of the awaited members
  ZoneWait(Duration limit) {
    this.limit = limit;
  }

  /// To be called regularly.
  boolean lasts(PlacementSettings settings, List<Member> members, long now) {
    List<Member> unknown =
        members.stream()
            .filter(member -> !member.learner())
            .filter(member ->
                !member.hasStarted() || settings.zoneOf(new NodeId(member.id())).isEmpty())
            .toList();
    if (!unknown.equals(awaited)) {
      awaited = unknown;
      sinceNanos = now;
    }
    return !awaited.isEmpty() && now - sinceNanos < limit.toNanos();
  }

  void clear() {
    awaited = List.of();
  }
}
