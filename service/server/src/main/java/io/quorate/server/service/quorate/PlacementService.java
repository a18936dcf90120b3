package io.quorate.server.service.quorate;

import io.quorate.api.keyspace.ConfigurePlacementRequest;
import io.quorate.api.keyspace.ConfigurePlacementResponse;
import io.quorate.api.keyspace.KeyspacePlacement;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.MemberPlacement;
import io.quorate.api.keyspace.PlacementPolicy;
import io.quorate.api.keyspace.PlacementRequest;
import io.quorate.api.keyspace.PlacementResponse;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.audit.AdministrationFields;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.HealthChecks;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The calls of Quorate's `Keyspaces` service that show and configure the placement of replicas.
public final class PlacementService {
  private static final int CONCURRENT_MOVES_MAX = 100;

  private final HostedKeyspaces keyspaces;
  private final ClusterState state;
  private final HealthChecks health;
  private final Executor threads;

  public PlacementService(
      HostedKeyspaces keyspaces, ClusterState state, HealthChecks health, Executor threads) {
    this.keyspaces = keyspaces;
    this.state = state;
    this.health = health;
    this.threads = threads;
  }

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        new ApiMethod<>(
            KeyspacesGrpc.getConfigurePlacementMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (configure, _) ->
                (configure.getPolicy().getSerializedSize() == 0 ? Effect.REPORT : Effect.ADMINISTER)
                    .work(),
            _ -> Repeat.NEVER,
            Audit.administration(
                (configure, _) -> AdministrationFields.settings(configure.getPolicy())),
            List.of(),
            Handler.atMember(this::configure)),
        new ApiMethod<>(
            KeyspacesGrpc.getPlacementMethod(),
            Reach.KEYSPACE,
            (_, _) -> General.ANY_USER,
            (placement, _) -> Effect.LOCAL_REPORT.in(placement.getKeyspace()),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(Handler.atMember(this::show), Trait.AT_LEARNERS, Trait.LOCAL_LOGIN)));
  }

  private void show(PlacementRequest request, UnaryCall<?, PlacementResponse> reply) {
    if (request.getOnlyIfUsed()
        && !state.usesPlacement()
        && state.catalogue().entries().stream().noneMatch(KeyspaceEntry::isRestoring)) {
      reply.answer(PlacementResponse.getDefaultInstance());
      return;
    }
    if (!state.usesPlacement() && !keyspaces.changes().placementSupport().isGiven()) {
      reply.fail(SettingChecks.UNSUPPORTED);
      return;
    }
    String name = reply.scope().isConfined() ? reply.scope().keyspace() : request.getKeyspace();
    health.check(view ->
        reply.answerBy(
            threads,
            () -> {
              PlacementResponse.Builder response =
                  PlacementResponse.newBuilder().setPolicy(message(state.placementSettings()));
              state.members().forEach(member -> response.addMembers(memberMessage(member, view)));
              for (GroupView group : view.groups()) {
                if (group
                    .keyspace()
                    .filter(each -> name.isEmpty() || each.equals(name))
                    .isPresent()) {
                  response.addKeyspaces(keyspaceMessage(group));
                }
              }
              if (response.getKeyspacesCount() == 0) {
                reply.fail(KeyspaceSelector.unknown(name));
              } else {
                reply.answer(response.build());
              }
            }));
  }

  private MemberPlacement memberMessage(Member member, ClusterView view) {
    NodeId id = new NodeId(member.id());
    return MemberPlacement.newBuilder()
        .setId(member.id())
        .setName(member.name())
        .setZone(state.placementSettings().zoneOf(id))
        .addAllClientUrls(member.clientUrls())
        .setDraining(state.placementSettings().draining().contains(id))
        .setUp(view.answers(id))
        .build();
  }

  private KeyspacePlacement keyspaceMessage(GroupView group) {
    Placement placement = group.placement();
    return KeyspacePlacement.newBuilder()
        .setName(group.keyspace().orElseThrow())
        .setGroup(group.number())
        .setWantedReplicas(placement.replicas())
        .addAllReplicas(ids(state.memberIds(), placement::isHeldBy))
        .setLeader(group.leader().map(NodeId::value).orElse(0L))
        .setMoving(placement.isMoving())
        .addAllJoining(
            ids(
                group.wantedVoters(),
                id -> placement.isMoving() && !group.configuration().voters().contains(id)))
        .addAllLeaving(ids(state.memberIds(), id -> placement.leaving().contains(id)))
        .setUnderReplicated(group.isUnderReplicated())
        .setRestoring(group.entry().isRestoring())
        .setHeld(group.isHeld())
        .setLostMajority(!group.hasMajority())
        .build();
  }

  private static List<Long> ids(Collection<NodeId> members, Predicate<NodeId> filter) {
    return members.stream().filter(filter).map(NodeId::value).toList();
  }

  private void configure(
      ConfigurePlacementRequest request, Reply<ConfigurePlacementResponse> reply) {
    PlacementPolicy policy = request.getPolicy();
    SettingChecks checks = new SettingChecks(keyspaces, state);
    PlacementCommand.Configure change =
        new PlacementCommand.Configure(
            given(policy.hasDefaultReplicas(), policy.getDefaultReplicas()).map(checks::replicas),
            given(policy.hasPaused(), policy.getPaused()),
            given(policy.hasReplaceAfterMillis(), policy.getReplaceAfterMillis())
                .map(millis -> checks.duration("the time until replicas are replaced", millis)),
            given(policy.hasConcurrentMoves(), policy.getConcurrentMoves())
                .map(moves ->
                    (int)
                        checks.inRange(
                            "the number of concurrent moves", moves, 1, CONCURRENT_MOVES_MAX)));
    Consumer<PlacementSettings> answer =
        settings ->
            reply.answer(
                ConfigurePlacementResponse.newBuilder().setPolicy(message(settings)).build());
    checks.ifAllowed(
        reply,
        () ->
            keyspaces
                .changes()
                .configure(change, outcome -> reply.continueChange(outcome, answer)));
  }

  private static <T> Optional<T> given(boolean isPresent, T value) {
    return isPresent ? Optional.of(value) : Optional.empty();
  }

  private static PlacementPolicy message(PlacementSettings settings) {
    return PlacementPolicy.newBuilder()
        .setDefaultReplicas(settings.defaultReplicas())
        .setPaused(settings.paused())
        .setReplaceAfterMillis(settings.replaceAfter().toMillis())
        .setConcurrentMoves(settings.concurrentMoves())
        .build();
  }
}
