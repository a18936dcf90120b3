package io.quorate.cli.status;

import io.quorate.bytes.TimelineText;
import io.quorate.cli.health.Verdict;
import io.quorate.cli.keyspace.PlacementGrid;
import io.quorate.client.ClusterVersions;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.FileCheckProgress;
import io.quorate.client.HostedGroups;
import io.quorate.client.MemoryAccount;
import io.quorate.client.NodeStatus;
import io.quorate.client.ReplicaDescription;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One member in `quorate status --json`. IDs are hexadecimal, as with etcd. Unknown values are
/// null.
///
/// @param problem why the member did not answer
/// @param member null if it did not answer, or has no replica of the keyspace
/// @param version the member's release
/// @param clusterVersion null also if the member runs 0.4 or an earlier release
/// @param timeline changes with every restore and recovery; null before cluster version 0.6
/// @param memberVersions what the member knows about the releases of all members
/// @param memory the accounts of its heap
/// @param placement of all keyspaces; null if the cluster does not use placement
/// @param health the member's findings about the whole cluster; null if it did not answer
record MemberReport(
    String endpoint,
    @Nullable String problem,
    @Nullable Member member,
    @Nullable String version,
    @Nullable String clusterVersion,
    @Nullable String timeline,
    List<Versions.OfMember> memberVersions,
    List<MemoryAccount> memory,
    @Nullable PlacementGrid placement,
    @Nullable Verdict health,
    List<ArchiveSummary> archives) {
  private static final Set<String> NO_ANSWER = Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED");

  /// Without versions.
  MemberReport(String endpoint, @Nullable String problem, @Nullable Member member) {
    this(endpoint, problem, member, null, null, null, List.of(), List.of(), null, null, List.of());
  }

  /// The answer of a member.
  ///
  /// @param names the names of members by their IDs, as far as the member knows them
  /// @param shortages what is full, and what to do about it
  /// @param damages what is damaged on its disk, and what to do about it
  /// @param corrupt whether the alarm `CORRUPT` is active
  /// @param fileCheck the daily check of the keyspace's files
  record Member(
      String id,
      Map<String, String> names,
      String role,
      @Nullable String leader,
      long term,
      long revision,
      List<String> voters,
      List<String> learners,
      long commitIndex,
      long appliedIndex,
      long lagEntries,
      long behindMs,
      @Nullable Long leaderHeardMs,
      @Nullable Long confirmedMs,
      long snapshotIndex,
      long snapshotBytes,
      long diskBytes,
      long electionTimeoutMs,
      long broadcastMicros,
      @Nullable Long margin,
      long leadersLost,
      long hostedMs,
      int leaseDriftPercent,
      int leaderPriority,
      List<String> diverged,
      boolean noSpace,
      List<String> shortages,
      List<String> damages,
      boolean corrupt,
      FileCheck fileCheck,
      Groups groups) {
    /// The name of a member with its ID.
    String named(String member) {
      String name = names.getOrDefault(member, "");
      return name.isEmpty() ? member : "%s (%s)".formatted(name, member);
    }
  }

  /// How far the member is with the check of files that is running, or was with the last one.
  record FileCheck(long checkedBytes, long bytes, @Nullable Long completedMs) {
    static FileCheck of(FileCheckProgress said) {
      return new FileCheck(said.checkedBytes(), said.bytes(), millis(said.completed()));
    }
  }

  /// The state of all groups that the member hosts, in all keyspaces.
  record Groups(
      int hosted,
      int led,
      int withoutLeader,
      int lagging,
      int slow,
      int diverged,
      int troubled,
      List<GroupProblem> troubles) {
    static Groups of(HostedGroups said) {
      return new Groups(
          said.hosted(),
          said.led(),
          said.withoutLeader(),
          said.lagging(),
          said.slow(),
          said.diverged(),
          said.troubled(),
          said.troubles().stream().map(GroupProblem::of).toList());
    }
  }

  /// A group with a problem.
  record GroupProblem(
      long group,
      @Nullable String keyspace,
      boolean hasLeader,
      long lagEntries,
      long behindMs,
      long slowBroadcastMicros,
      List<String> diverged) {
    static GroupProblem of(HostedGroups.Trouble said) {
      return new GroupProblem(
          said.group(),
          said.keyspace().orElse(null),
          said.hasLeader(),
          said.lagEntries(),
          said.behind().toMillis(),
          micros(said.slowBroadcast()),
          said.diverged().stream().map(Long::toHexString).toList());
    }
  }

  /// Asks a member for its findings, and for its replica of a keyspace. The findings remain if that
  /// keyspace does not answer.
  ///
  /// @param client of this member only
  static MemberReport ask(Endpoint endpoint, EtcdClient client, Optional<String> keyspace) {
    Optional<Verdict> verdict;
    try {
      verdict = Verdict.ask(client);
    } catch (EtcdException e) {
      return unreachable(endpoint.toString(), problem(e.failure()));
    }
    MemberReport report =
        askReplica(endpoint, client, keyspace)
            .withArchives(verdict.isPresent() ? ArchiveSummary.ask(client) : List.of());
    return report.withHealth(
        verdict.orElseGet(() ->
            report.problem == null
                ? EarlierRelease.verdict(report.endpoint, report.member)
                : null));
  }

  /// @param keyspace empty for that of the user or the address
  static MemberReport askReplica(Endpoint endpoint, EtcdClient client, Optional<String> keyspace) {
    EtcdClient ofKeyspace = keyspace.map(client::inKeyspace).orElse(client);
    PlacementGrid placement = null;
    try {
      placement = askPlacement(client);
      NodeStatus status = client.status();
      if (placement != null
          && keyspace.isPresent()
          && placement.excludes(Long.toHexString(status.memberId()), keyspace.get())) {
        return new MemberReport(endpoint.toString(), null, null).withPlacement(placement);
      }
      return of(
              endpoint.toString(),
              ofKeyspace.describe(),
              ofKeyspace.fileCheck(),
              status,
              MemberNames.of(client))
          .with(ofKeyspace.versions())
          .with(ofKeyspace.memory())
          .withPlacement(placement);
    } catch (EtcdException e) {
      return unreachable(endpoint.toString(), problem(e.failure())).withPlacement(placement);
    }
  }

  /// The findings to show for several members.
  static Optional<Verdict> verdictOf(List<MemberReport> reports) {
    return Verdict.mostTelling(reports.stream().map(MemberReport::health).filter(Objects::nonNull));
  }

  /// Decides both the first line of the text and the exit code.
  static boolean areHealthy(List<MemberReport> reports) {
    return reports.stream().allMatch(report -> report.problem() == null)
        && !Timelines.differ(reports)
        && verdictOf(reports).filter(Verdict::ok).isPresent();
  }

  private static @Nullable PlacementGrid askPlacement(EtcdClient client) {
    try {
      return client
          .keyspaceAdmin()
          .placementIfUsed()
          .map(placement -> PlacementGrid.of(placement, client.keyspaceAdmin()::heldKeyspaces))
          .orElse(null);
    } catch (EtcdException e) {
      if (NO_ANSWER.contains(e.failure().code())) {
        throw e;
      }
      return null; // a server of release 0.4, or an address or a user of one keyspace
    }
  }

  /// The report with the most reliable placement: a member that is cut off sees fewer members up.
  static Optional<MemberReport> withBestPlacement(List<MemberReport> reports) {
    return reports.stream()
        .filter(report -> report.placement != null)
        .max(Comparator.comparingLong(MemberReport::membersUp));
  }

  private long membersUp() {
    return placement == null
        ? 0
        : placement.members().stream().filter(PlacementGrid.Column::up).count();
  }

  /// Whether the member has answered that it does not hold the keyspace.
  boolean lacksReplica() {
    return member == null && problem == null && placement != null;
  }

  MemberReport withPlacement(@Nullable PlacementGrid grid) {
    return new MemberReport(
        endpoint,
        problem,
        member,
        version,
        clusterVersion,
        timeline,
        memberVersions,
        memory,
        grid,
        health,
        archives);
  }

  private MemberReport withArchives(List<ArchiveSummary> known) {
    return new MemberReport(
        endpoint,
        problem,
        member,
        version,
        clusterVersion,
        timeline,
        memberVersions,
        memory,
        placement,
        health,
        known);
  }

  MemberReport withHealth(@Nullable Verdict verdict) {
    return new MemberReport(
        endpoint,
        problem,
        member,
        version,
        clusterVersion,
        timeline,
        memberVersions,
        memory,
        placement,
        verdict,
        archives);
  }

  /// With the versions that the member names.
  MemberReport with(ClusterVersions said) {
    List<Versions.OfMember> all = said.members().stream().map(Versions.OfMember::of).toList();
    return new MemberReport(
        endpoint,
        problem,
        member,
        said.release().orElse(null),
        said.cluster().orElse(null),
        said.timeline() == 0 ? null : TimelineText.of(said.timeline()),
        all,
        memory,
        placement,
        health,
        archives);
  }

  MemberReport with(List<MemoryAccount> accounts) {
    return new MemberReport(
        endpoint,
        problem,
        member,
        version,
        clusterVersion,
        timeline,
        memberVersions,
        accounts,
        placement,
        health,
        archives);
  }

  MemberReport withVersion(@Nullable String release) {
    return new MemberReport(
        endpoint,
        problem,
        member,
        release,
        clusterVersion,
        timeline,
        memberVersions,
        memory,
        placement,
        health,
        archives);
  }

  /// If the member does not answer at all, the text says it without the code.
  private static String problem(Failure failure) {
    return NO_ANSWER.contains(failure.code()) && !failure.message().isEmpty()
        ? failure.message()
        : failure.toString();
  }

  static MemberReport unreachable(String endpoint, String problem) {
    return new MemberReport(endpoint, problem, null);
  }

  static MemberReport of(
      String endpoint,
      ReplicaDescription said,
      FileCheckProgress fileCheck,
      NodeStatus status,
      Map<String, String> memberNames) {
    return new MemberReport(
        endpoint,
        null,
        new Member(
            Long.toHexString(said.memberId()),
            memberNames,
            said.role(),
            said.leaderId() == 0 ? null : Long.toHexString(said.leaderId()),
            said.term(),
            said.revision(),
            said.voters().stream().map(Long::toHexString).toList(),
            said.learners().stream().map(Long::toHexString).toList(),
            said.commitIndex(),
            said.appliedIndex(),
            said.lagEntries(),
            said.behind().toMillis(),
            millis(said.leaderHeard()),
            millis(said.confirmed()),
            said.snapshotIndex(),
            said.snapshotBytes(),
            said.diskBytes(),
            said.electionTimeout().toMillis(),
            micros(said.broadcastTime()),
            boxed(said.margin()),
            said.leadersLost(),
            said.hosted().toMillis(),
            said.leaseDriftPercent(),
            said.leaderPriority(),
            said.diverged().stream().map(Long::toHexString).toList(),
            status.hasNoSpace(),
            status.shortages(),
            status.damages(),
            status.hasCorruptData(),
            FileCheck.of(fileCheck),
            Groups.of(said.groups())));
  }

  private static long micros(Duration time) {
    return time.toNanos() / 1000;
  }

  private static @Nullable Long millis(Optional<Duration> age) {
    return age.map(Duration::toMillis).orElse(null);
  }

  private static @Nullable Long boxed(OptionalLong number) {
    return number.isPresent() ? (Long) number.getAsLong() : null;
  }
}
