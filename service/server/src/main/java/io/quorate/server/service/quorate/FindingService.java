package io.quorate.server.service.quorate;

import io.grpc.Status;
import io.quorate.api.finding.CheckStopRequest;
import io.quorate.api.finding.FindingsGrpc;
import io.quorate.api.finding.FindingsResponse;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.Finding;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.HealthChecks;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.health.Diagnosis;
import io.quorate.server.members.health.StopCheck;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Quorate's `Findings` service.
///
/// @param threads diagnose the views, and build the responses
public record FindingService(HealthChecks checks, Executor threads) {

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        new ApiMethod<>(
            FindingsGrpc.getListMethod(),
            Reach.KEYSPACE,
            (_, _) -> General.ANY_USER,
            (_, _) -> Effect.LOCAL_REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(
                Handler.atMember((_, call) -> withView(call, view -> list(view, call))),
                Trait.AT_LEARNERS,
                Trait.LOCAL_LOGIN)),
        new ApiMethod<>(
            FindingsGrpc.getCheckStopMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ANY_USER,
            (_, _) -> Effect.LOCAL_REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(
                Handler.atMember(
                    (request, call) -> withView(call, view -> checkStop(view, request, call))),
                Trait.AT_LEARNERS,
                Trait.LOCAL_LOGIN)));
  }

  private void withView(OpenCall call, Consumer<ClusterView> answer) {
    checks.check(view -> call.answerBy(threads, () -> answer.accept(view)));
  }

  private static void list(ClusterView view, UnaryCall<?, FindingsResponse> call) {
    if (!call.scope().isConfined()) {
      call.answer(response(view, Diagnosis.of(view)).build());
      return;
    }
    Optional<String> name = Optional.of(call.scope().keyspace());
    Optional<GroupView> own =
        view.groups().stream().filter(group -> group.keyspace().equals(name)).findFirst();
    FindingsResponse.Builder response = response(view, Diagnosis.ofTenant(view, own));
    GroupView counted = own.orElse(view.clusterState());
    call.answer(
        response
            .setMembers(counted.configuration().voters().size())
            .setAnsweringMembers(counted.presentVoters())
            .setSpareMembers(Math.min(counted.spareVoters(), view.clusterState().spareVoters()))
            .build());
  }

  private static void checkStop(
      ClusterView view, CheckStopRequest request, UnaryCall<?, FindingsResponse> call) {
    String wanted = request.getMember();
    List<MemberFacts> named =
        view.members().stream()
            .filter(member ->
                member.name().equals(wanted)
                    || Long.toHexString(member.id().value()).equals(wanted))
            .toList();
    if (!StopCheck.isPossible(view)) {
      call.fail(
          Status.UNAVAILABLE.withDescription(
              "quorate: nothing was checked, because member %s has no leader or is behind; stop no member before 'quorate status' shows a majority"
                  .formatted(view.nameOf(view.observer()))));
    } else if (named.size() == 1) {
      List<Finding> findings =
          new StopCheck(view, named.getFirst())
              .findings(Set.copyOf(request.getExcludedKeyspacesList()));
      call.answer(response(view, findings).build());
    } else if (named.isEmpty()) {
      call.fail(
          Status.NOT_FOUND.withDescription(
              "quorate: no member has this name or id; the members are "
                  + view.namesOf(view.members().stream().map(MemberFacts::id))));
    } else {
      call.fail(
          Status.INVALID_ARGUMENT.withDescription(
              "quorate: several members have this name; use the id"));
    }
  }

  private static FindingsResponse.Builder response(ClusterView view, List<Finding> findings) {
    FindingsResponse.Builder response =
        FindingsResponse.newBuilder()
            .setOk(findings.stream().noneMatch(Finding::isProblem))
            .setObserver(view.nameOf(view.observer()))
            .setMembers(view.members().size())
            .setAnsweringMembers((int) view.members().stream().filter(MemberFacts::answers).count())
            .setSpareMembers(
                view.groups().stream().mapToInt(GroupView::spareVoters).min().orElseThrow());
    for (Finding finding : findings) {
      response
          .addFindingsBuilder()
          .setKind(Finding.word(finding.kind()))
          .setSeverity(Finding.word(finding.kind().severity()))
          .setSubject(Finding.word(finding.subject()))
          .setName(finding.name())
          .setTitle(finding.kind().title())
          .setSentence(finding.sentence())
          .setNextStep(finding.nextStep());
    }
    return response;
  }
}
