package io.quorate.server.service.quorate;

import io.grpc.Status;
import io.quorate.api.keyspace.BeginRejoinRequest;
import io.quorate.api.keyspace.BeginRejoinResponse;
import io.quorate.api.keyspace.ForceRemovalRequest;
import io.quorate.api.keyspace.ForceRemovalResponse;
import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.api.keyspace.ListRejoinsResponse;
import io.quorate.api.keyspace.ReadmitRequest;
import io.quorate.api.keyspace.ReadmitResponse;
import io.quorate.protocol.NodeId;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.audit.AdministrationFields;
import io.quorate.server.call.audit.AuditLine;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.keyspace.hosting.HostedKeyspaces;
import io.quorate.server.members.change.ForcedChanges;
import io.quorate.server.members.change.MemberErrors;
import io.quorate.server.members.change.Membership;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The calls of Quorate's `Keyspaces` service behind the option `--force` of removals and moves,
/// and behind `quorate rejoin` and `quorate member apply`.
public final class RemovalService {
  private static final Status NOTHING_NAMED =
      Status.INVALID_ARGUMENT.withDescription(
          "quorate: name a member or a keyspace whose replicas may leave");

  private final HostedKeyspaces keyspaces;
  private final ClusterState state;
  private final Membership membership;
  private final ForcedChanges forced;

  public RemovalService(HostedKeyspaces keyspaces, ClusterState state, Membership membership) {
    this.keyspaces = keyspaces;
    this.state = state;
    this.membership = membership;
    this.forced = membership.forced();
  }

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        new ApiMethod<>(
            KeyspacesGrpc.getForceRemovalMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((force, _) ->
                force.hasMember()
                    ? AdministrationFields.member(force.getMember())
                    : AdministrationFields.keyspace(force.getKeyspace())),
            List.of(),
            Handler.atMember(this::force)),
        new ApiMethod<>(
            KeyspacesGrpc.getBeginRejoinMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((begin, _) -> AdministrationFields.member(begin.getMember())),
            List.of(),
            Handler.atMember(this::beginRejoin)),
        new ApiMethod<>(
            KeyspacesGrpc.getReadmitMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((readmit, _) ->
                new AuditLine().withText("names", String.join(",", readmit.getNamesList()))),
            List.of(),
            Handler.atMember((request, reply) ->
                keyspaces.refresh(
                    outcome -> reply.continueRead(outcome, _ -> readmit(request, reply))))),
        new ApiMethod<>(
            KeyspacesGrpc.getListRejoinsMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.atMember((_, reply) ->
                keyspaces.refresh(
                    outcome -> reply.continueRead(outcome, _ -> reply.answer(rejoins()))))));
  }

  private void beginRejoin(BeginRejoinRequest request, Reply<BeginRejoinResponse> reply) {
    membership.beginRejoin(
        request.getMember(),
        outcome ->
            reply.continueChange(
                outcome,
                answer -> {
                  if (answer instanceof MemberAnswer.Refusal refusal) {
                    reply.fail(MemberErrors.of(refusal));
                  } else {
                    reply.answer(BeginRejoinResponse.getDefaultInstance());
                  }
                }));
  }

  private void readmit(ReadmitRequest request, Reply<ReadmitResponse> reply) {
    Set<String> requested = new HashSet<>(request.getNamesList());
    List<String> names =
        state.tombstones().members().stream()
            .map(Member::name)
            .filter(requested::contains)
            .toList();
    ReadmitResponse response = ReadmitResponse.newBuilder().addAllNames(names).build();
    membership.readmit(
        names, outcome -> reply.continueChange(outcome, _ -> reply.answer(response)));
  }

  private ListRejoinsResponse rejoins() {
    ListRejoinsResponse.Builder response = ListRejoinsResponse.newBuilder();
    for (Member member : state.rejoins().members()) {
      response
          .addMembersBuilder()
          .setId(member.id())
          .setName(member.name())
          .addAllPeerUrls(member.peerUrls())
          .setLearner(member.learner());
    }
    return response.build();
  }

  private void force(ForceRemovalRequest request, Reply<ForceRemovalResponse> reply) {
    if (request.hasMember()) {
      keyspaces.tryRefresh(_ -> forceMember(request.getMember(), reply));
    } else if (request.hasKeyspace()) {
      keyspaces.tryRefresh(_ -> forceKeyspace(request.getKeyspace(), reply));
    } else {
      reply.fail(NOTHING_NAMED);
    }
  }

  private void forceMember(long id, Reply<ForceRemovalResponse> reply) {
    boolean isRemoved = forced.isRemoved(new NodeId(id));
    if (isRemoved || state.memberIds().contains(new NodeId(id))) {
      forced.forceRemoval(new NodeId(id));
      reply.answer(ForceRemovalResponse.newBuilder().setRemoved(isRemoved).build());
    } else {
      reply.fail(MemberErrors.of(MemberAnswer.Refusal.NOT_FOUND));
    }
  }

  private void forceKeyspace(String name, Reply<ForceRemovalResponse> reply) {
    Optional<KeyspaceEntry> entry =
        state.catalogue().entries().stream().filter(each -> each.name().equals(name)).findFirst();
    if (entry.isPresent()) {
      forced.forceMoves(entry.get().group());
      reply.answer(ForceRemovalResponse.getDefaultInstance());
    } else {
      reply.fail(KeyspaceSelector.unknown(name));
    }
  }
}
