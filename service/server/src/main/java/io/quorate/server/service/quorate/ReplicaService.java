package io.quorate.server.service.quorate;

import io.quorate.api.replica.DescribeRequest;
import io.quorate.api.replica.DescribeResponse;
import io.quorate.api.replica.FileCheck;
import io.quorate.api.replica.GroupTrouble;
import io.quorate.api.replica.Groups;
import io.quorate.api.replica.ReplicaGrpc;
import io.quorate.memory.Account;
import io.quorate.memory.Share;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.Staleness;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.status.GroupHealth;
import io.quorate.server.keyspace.status.GroupHealthSummary;
import io.quorate.store.FileHealth;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Quorate's `Replica` service, used by `quorate status`: describes a member's replica of a
/// keyspace, and all groups that the member hosts. Answers from local state only.
public final class ReplicaService {
  private final Keyspace keyspace;
  private final ReplicaSettings settings;
  private final Supplier<GroupHealthSummary> groups;
  private final LongSupplier diskBytes;
  private final Executor threads;

  private ReplicaService(
      Keyspace keyspace,
      ReplicaSettings settings,
      Supplier<GroupHealthSummary> groups,
      LongSupplier diskBytes,
      Executor threads) {
    this.keyspace = keyspace;
    this.settings = settings;
    this.groups = groups;
    this.diskBytes = diskBytes;
    this.threads = threads;
  }

  /// The methods of the service, each executed for the selected keyspace.
  public static List<ApiMethod<?, ?>> methods(
      KeyspaceSelector selector,
      ReplicaSettings settings,
      Supplier<GroupHealthSummary> groups,
      LongSupplier diskBytes,
      Executor threads) {
    KeyspaceSelector.InKeyspace<Keyspace, DescribeRequest, DescribeResponse> describe =
        (keyspace, _, call) ->
            new ReplicaService(keyspace, settings, groups, diskBytes, threads).describe(call);
    return List.of(
        new ApiMethod<>(
            ReplicaGrpc.getDescribeMethod(),
            Reach.KEYSPACE,
            (_, _) -> General.ANY_USER,
            (_, _) -> Effect.LOCAL_REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(selector.forStatus(describe), Trait.AT_LEARNERS, Trait.LOCAL_LOGIN)));
  }

  private void describe(UnaryCall<?, DescribeResponse> reply) {
    boolean isConfined = reply.scope().isConfined();
    keyspace
        .requests()
        .readStaleness(
            reply,
            (revision, staleness) ->
                reply.answerBy(
                    threads, () -> reply.answer(description(revision, staleness, isConfined))));
  }

  private GroupHealthSummary ownGroup() {
    GroupHealth health =
        new GroupHealth(
            keyspace.entry().group(), Optional.of(keyspace.entry().name()), keyspace.status());
    return GroupHealthSummary.of(
        List.of(health), settings.now().getAsLong(), settings.electionTimeout());
  }

  private DescribeResponse description(long revision, Staleness staleness, boolean isConfined) {
    ReplicaStatus status = keyspace.status();
    long now = settings.now().getAsLong();
    DescribeResponse.Builder builder =
        DescribeResponse.newBuilder()
            .setHeader(keyspace.header(revision).toBuilder().setRaftTerm(status.engine().epoch()))
            .setRole(status.engine().role())
            .setLeader(status.engine().leader().map(NodeId::value).orElse(0L))
            .addAllVoters(values(status.engine().configuration().voters()))
            .addAllLearners(values(status.engine().configuration().learners()))
            .setCommitIndex(status.engine().commitIndex())
            .setAppliedIndex(status.appliedIndex())
            .setLagEntries(status.lagEntries())
            .setBehindMs(status.behind(now).toMillis())
            .setSnapshotIndex(status.snapshotIndex())
            .setSnapshotBytes(status.snapshotBytes())
            .setDiskBytes(isConfined ? keyspace.size().bytesInUse() : diskBytes.getAsLong())
            .setElectionTimeoutMs(settings.electionTimeout().toMillis())
            .setBroadcastUs(micros(status.broadcastTime()))
            .setLeadersLost(status.leadersLost())
            .setHostedMs(Duration.ofNanos(now - status.hostedAt()).toMillis())
            .setLeaseDriftPercent(settings.leaseDriftPercent())
            .setLeaderPriority(settings.leaderPriority())
            .setTimeline(settings.timeline().getAsLong())
            .setGroups(message(isConfined ? ownGroup() : groups.get()))
            .setFileCheck(message(keyspace.fileHealth()))
            .setRelease(ClusterVersion.LATEST.toString())
            .setClusterVersion(settings.clusterVersion().get().toString());
    for (MemberVersion member : settings.memberVersions().get()) {
      builder
          .addMemberVersionsBuilder()
          .setId(member.id().value())
          .setRelease(member.release().map(ClusterVersion::toString).orElse(""))
          .setPin(member.pin().map(ClusterVersion::toString).orElse(""))
          .setTakesPart(member.takesPart());
    }
    for (Share share : isConfined ? List.<Share>of() : List.of(Share.values())) {
      Account account = settings.memory().of(share);
      builder
          .addMemoryBuilder()
          .setName(share.word())
          .setBytes(account.bytes())
          .setBytesMax(account.bytesMax());
    }
    status
        .divergence()
        .ifPresent(seen -> builder.addAllDiverged(values(List.copyOf(seen.nodes()))));
    staleness.leaderHeard().ifPresent(age -> builder.setLeaderHeardMs(age.toMillis()));
    staleness.confirmed().ifPresent(age -> builder.setConfirmedMs(age.toMillis()));
    return builder.build();
  }

  private static FileCheck message(FileHealth health) {
    FileCheck.Builder builder =
        FileCheck.newBuilder().setCheckedBytes(health.checkedBytes()).setBytes(health.bytes());
    health
        .lastCheck()
        .ifPresent(
            last -> builder.setCompletedMs(Duration.between(last, Instant.now()).toMillis()));
    return builder.build();
  }

  private static Groups message(GroupHealthSummary summary) {
    Groups.Builder builder =
        Groups.newBuilder()
            .setHosted(summary.hosted())
            .setLed(summary.led())
            .setWithoutLeader(summary.withoutLeader())
            .setLagging(summary.lagging())
            .setSlow(summary.slow())
            .setDiverged(summary.diverged())
            .setTroubled(summary.withProblems());
    for (GroupHealthSummary.Problem problem : summary.problems()) {
      builder.addTroubles(
          GroupTrouble.newBuilder()
              .setGroup(problem.group())
              .setKeyspace(problem.keyspace().orElse(""))
              .setHasLeader(problem.hasLeader())
              .setLagEntries(problem.lagEntries())
              .setBehindMs(problem.behind().toMillis())
              .setBroadcastUs(micros(problem.slowBroadcast()))
              .addAllDiverged(values(problem.diverged())));
    }
    return builder.build();
  }

  private static long micros(Duration time) {
    return time.toNanos() / 1000;
  }

  private static List<Long> values(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
