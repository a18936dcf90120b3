package io.quorate.server.service.etcd;

import static io.quorate.server.call.audit.AdministrationFields.member;

import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberAddResponse;
import io.quorate.api.etcd.MemberListRequest;
import io.quorate.api.etcd.MemberListResponse;
import io.quorate.api.etcd.MemberPromoteRequest;
import io.quorate.api.etcd.MemberPromoteResponse;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.MemberRemoveResponse;
import io.quorate.api.etcd.MemberUpdateRequest;
import io.quorate.api.etcd.MemberUpdateResponse;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Call;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.flags.AuditOptions.Topic;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.members.change.MemberErrors;
import io.quorate.server.members.change.Membership;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// etcd's `Cluster` service, which lists and changes the members.
final class ClusterService {

  private final KeyspaceSelector selector;
  private final Membership membership;
  private final KeyspaceUrls keyspaceUrls;

  ClusterService(KeyspaceSelector selector, Membership membership, KeyspaceUrls keyspaceUrls) {
    this.selector = selector;
    this.membership = membership;
    this.keyspaceUrls = keyspaceUrls;
  }

  List<ApiMethod<?, ?>> methods() {
    return List.of(
        new ApiMethod<>(
            ClusterGrpc.getMemberListMethod(),
            Reach.KEYSPACE,
            (_, _) -> General.ANY_USER,
            (list, _) -> (list.getLinearizable() ? Effect.REPORT : Effect.LOCAL_REPORT).work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of("cluster/member/list"),
            Handler.with(Handler.atMember(this::list), Handler.Trait.LOCAL_LOGIN)),
        new ApiMethod<>(
            ClusterGrpc.getMemberAddMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            new Audit.Changes<>(
                Topic.ADMINISTRATION,
                (add, _, added) ->
                    Stream.of(
                        member(added == null ? 0 : added.getMember().getID())
                            .withText("peer_urls", String.join(",", add.getPeerURLsList()))
                            .with("learner", add.getIsLearner()))),
            List.of("cluster/member/add"),
            Handler.atMember(this::add)),
        new ApiMethod<>(
            ClusterGrpc.getMemberRemoveMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((remove, _) -> member(remove.getID())),
            List.of("cluster/member/remove"),
            Handler.atMember(this::remove)),
        new ApiMethod<>(
            ClusterGrpc.getMemberUpdateMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((update, _) ->
                member(update.getID())
                    .withText("peer_urls", String.join(",", update.getPeerURLsList()))),
            List.of("cluster/member/update"),
            Handler.atMember(this::update)),
        new ApiMethod<>(
            ClusterGrpc.getMemberPromoteMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((promote, _) -> member(promote.getID())),
            List.of("cluster/member/promote"),
            Handler.atMember(this::promote)));
  }

  private void list(MemberListRequest request, UnaryCall<?, MemberListResponse> reply) {
    Consistency consistency =
        request.getLinearizable() ? Consistency.LINEARIZABLE : Consistency.SERIALIZABLE;
    Optional<String> address = reply.scope().address();
    membership.list(
        consistency,
        outcome ->
            reply.continueRead(
                outcome,
                members ->
                    address.ifPresentOrElse(
                        name -> listAtAddress(name, members, reply),
                        () -> reply.answer(listOf(members, reply).build()))));
  }

  private MemberListResponse.Builder listOf(List<Member> members, Call<?, ?> reply) {
    return MemberListResponse.newBuilder()
        .setHeader(selector.clusterHeader(reply.keyspace()))
        .addAllMembers(messages(members));
  }

  /// Clients replace their endpoints by the listed URLs, so these must lead to the same keyspace. A
  /// member of release 0.4 keeps the URLs that it lists itself, so clients must not do that before
  /// the upgrade has ended.
  private void listAtAddress(
      String name, List<Member> members, UnaryCall<?, MemberListResponse> reply) {
    keyspaceUrls.refresh(
        name,
        members,
        () -> {
          MemberListResponse.Builder list = listOf(members, reply);
          list.getMembersBuilderList().stream()
              .filter(member -> keyspaceUrls.canBeAsked(member.getID()))
              .forEach(member ->
                  member.clearClientURLs().addAllClientURLs(keyspaceUrls.of(member.getID(), name)));
          reply.answer(list.build());
        });
  }

  private void add(MemberAddRequest request, UnaryCall<?, MemberAddResponse> reply) {
    urls(request.getPeerURLsList(), reply)
        .ifPresent(urls -> {
          List<String> texts = HttpUrl.texts(urls);
          membership.add(
              urls,
              request.getIsLearner(),
              changed(
                  reply,
                  members ->
                      reply.answer(
                          MemberAddResponse.newBuilder()
                              .setHeader(selector.clusterHeader(reply.keyspace()))
                              .setMember(
                                  members.stream()
                                      .filter(member -> member.peerUrls().equals(texts))
                                      .map(this::message)
                                      .findFirst()
                                      .orElseThrow())
                              .addAllMembers(messages(members))
                              .build())));
        });
  }

  private void remove(MemberRemoveRequest request, UnaryCall<?, MemberRemoveResponse> reply) {
    membership.remove(
        request.getID(),
        changed(
            reply,
            members ->
                reply.answer(
                    MemberRemoveResponse.newBuilder()
                        .setHeader(selector.clusterHeader(reply.keyspace()))
                        .addAllMembers(messages(members))
                        .build())));
  }

  private void update(MemberUpdateRequest request, UnaryCall<?, MemberUpdateResponse> reply) {
    urls(request.getPeerURLsList(), reply)
        .ifPresent(urls ->
            membership.move(
                request.getID(),
                urls,
                changed(
                    reply,
                    members ->
                        reply.answer(
                            MemberUpdateResponse.newBuilder()
                                .setHeader(selector.clusterHeader(reply.keyspace()))
                                .addAllMembers(messages(members))
                                .build()))));
  }

  private void promote(MemberPromoteRequest request, UnaryCall<?, MemberPromoteResponse> reply) {
    membership.promote(
        request.getID(),
        changed(
            reply,
            members ->
                reply.answer(
                    MemberPromoteResponse.newBuilder()
                        .setHeader(selector.clusterHeader(reply.keyspace()))
                        .addAllMembers(messages(members))
                        .build())));
  }

  private static Consumer<Outcome<MemberAnswer>> changed(
      OpenCall reply, Consumer<List<Member>> done) {
    return outcome ->
        reply.continueChange(
            outcome,
            answer -> {
              switch (answer) {
                case MemberAnswer.Members(var members) -> done.accept(members);
                case MemberAnswer.Refusal refusal -> reply.fail(MemberErrors.of(refusal));
                case MemberAnswer.Objection(var reason) -> reply.fail(MemberErrors.of(reason));
                case MemberAnswer.LastCopy lastCopy -> reply.fail(MemberErrors.of(lastCopy));
                case MemberAnswer.NoLeader noLeader -> reply.fail(MemberErrors.of(noLeader));
                case MemberAnswer.Draining draining -> reply.fail(MemberErrors.of(draining));
                case MemberAnswer.NotFollowed delays -> reply.fail(MemberErrors.of(delays));
              }
            });
  }

  private static Optional<List<HttpUrl>> urls(List<String> texts, OpenCall reply) {
    if (texts.size() > MemberErrors.URLS_MAX) {
      reply.fail(MemberErrors.TOO_MANY_URLS);
      return Optional.empty();
    }
    try {
      if (!texts.isEmpty()) {
        return Optional.of(
            texts.stream()
                .map(text -> HttpUrl.parse(text, "peerURLs").reachable("peerURLs"))
                .distinct()
                .toList());
      }
    } catch (FlagException _) {
      // etcd's error does not say what is wrong either
    }
    reply.fail(MemberErrors.BAD_URLS);
    return Optional.empty();
  }

  private List<io.quorate.api.etcd.Member> messages(List<Member> members) {
    return members.stream().map(this::message).toList();
  }

  private io.quorate.api.etcd.Member message(Member member) {
    return io.quorate.api.etcd.Member.newBuilder()
        .setID(member.id())
        .setName(membership.nameOf(member))
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }
}
