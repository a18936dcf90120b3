package io.quorate.server.members.facts;

import io.quorate.server.cluster.ChunkedMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The sum of a member's reports. Immutable.
///
/// @param last may list only some replicas
/// @param replicas all, by group
/// @param healthByGroup the replicas of `health`
/// @param health empty after a brief answer
record MemberReplicas(
    MemberReport last,
    ChunkedMap<Long, MemberReport.Replica> replicas,
    ChunkedMap<Long, MemberHealth.Replica> healthByGroup,
    Optional<MemberHealth> health) {
  static final MemberReplicas NONE = of(new MemberReport(true, List.of()));

  /// Of a complete report without health.
  static MemberReplicas of(MemberReport report) {
    return new MemberReplicas(
        report,
        merge(ChunkedMap.empty(), List.of(), report.replicas(), MemberReport.Replica::group),
        ChunkedMap.empty(),
        Optional.empty());
  }

  /// @param report the answer to a request with the version of this instance
  MemberReplicas after(MemberReport report) throws IOException {
    if (report.health().isEmpty()) {
      return of(report);
    }
    MemberReplicas base = report.scope().isPartial() ? this : NONE;
    MemberHealth told = MemberHealth.decode(report.health());
    List<Long> outdated = new ArrayList<>(report.scope().removed());
    report.replicas().forEach(replica -> outdated.add(replica.group()));
    var healths = merge(base.healthByGroup, outdated, told.replicas(), MemberHealth.Replica::group);
    return new MemberReplicas(
        report,
        merge(base.replicas, outdated, report.replicas(), MemberReport.Replica::group),
        healths,
        Optional.of(
            new MemberHealth(
                healths.values(), told.conditions(), told.certificates(), told.repairWait())));
  }

  private static <V> ChunkedMap<Long, V> merge(
      ChunkedMap<Long, V> known, List<Long> outdated, List<V> told, Function<V, Long> groupOf) {
    Map<Long, V> changed = new HashMap<>();
    told.forEach(each -> changed.put(groupOf.apply(each), each));
    ChunkedMap<Long, V> kept = known;
    for (Long group : outdated) {
      if (!changed.containsKey(group)) {
        kept = kept.without(group);
      }
    }
    return kept.withAll(changed);
  }

  MemberReplicas withoutHealth() {
    return new MemberReplicas(last, replicas, ChunkedMap.empty(), Optional.empty());
  }
}
