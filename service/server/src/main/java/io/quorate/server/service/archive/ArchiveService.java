package io.quorate.server.service.archive;

import io.grpc.Status;
import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ClusterDescription;
import io.quorate.api.archive.ClusterSettings;
import io.quorate.api.archive.DescribeClusterRequest;
import io.quorate.api.archive.ForgetArchiveRequest;
import io.quorate.api.archive.ForgetArchiveResponse;
import io.quorate.api.archive.ListArchivesResponse;
import io.quorate.api.archive.ReadSettingsRequest;
import io.quorate.api.archive.ReportArchiveResponse;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.ControlCharacters;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.audit.AdministrationFields;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.cluster.ArchiveAnswer;
import io.quorate.server.cluster.ArchiveCommand;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.members.facts.MemberPoll;
import io.quorate.server.members.facts.PlacementReport;
import io.quorate.server.service.backup.ArchivedSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The calls of Quorate's `Archives` service that concern the whole cluster.
///
/// @param threads build the responses
public record ArchiveService(
    long clusterId,
    ClusterState state,
    Group<ClusterState, ClusterAnswer> cluster,
    InstantSource clock,
    MemberPoll poll,
    SettingsHash settingsHash,
    Executor threads) {
  private static final int LOCATION_LENGTH_MAX = 2000;
  private static final int REPORT_BYTES_MAX = 512 << 10;
  private static final Duration AGE_MAX = Duration.ofDays(365);

  private static final Status NO_TIMELINE =
      Status.FAILED_PRECONDITION.withDescription(
          "quorate: an archive needs cluster version 0.6; finish the upgrade of all members");

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        new ApiMethod<>(
            ArchivesGrpc.getDescribeMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.atMember(this::describe)),
        new ApiMethod<>(
            ArchivesGrpc.getReadSettingsMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.REPORT.work(),
            _ -> Repeat.ALWAYS,
            new Audit.Download<>(),
            List.of(),
            Handler.streamAtMember(this::readSettings)),
        new ApiMethod<>(
            ArchivesGrpc.getReportMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.never(),
            List.of(),
            Handler.atMember(this::report)),
        new ApiMethod<>(
            ArchivesGrpc.getListMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.LOCAL_REPORT.work(),
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.atMember((_, call) -> call.answerBy(threads, () -> call.answer(list())))),
        new ApiMethod<>(
            ArchivesGrpc.getForgetMethod(),
            Reach.CLUSTER,
            (_, _) -> General.ROOT,
            (_, _) -> Effect.ADMINISTER.work(),
            _ -> Repeat.NEVER,
            Audit.administration((forget, _) -> AdministrationFields.archive(forget.getLocation())),
            List.of(),
            Handler.atMember(this::forget)));
  }

  private void withPresentState(OpenCall call, Runnable answer) {
    cluster.query(
        Consistency.LINEARIZABLE,
        ClusterState::timeline,
        outcome ->
            call.continueRead(
                outcome,
                timeline -> {
                  if (timeline == 0) {
                    call.fail(NO_TIMELINE);
                  } else {
                    call.answerBy(threads, answer);
                  }
                }));
  }

  private void describe(DescribeClusterRequest request, Reply<ClusterDescription> call) {
    Consumer<PlacementReport> answer =
        report -> withPresentState(call, () -> call.answer(description(report)));
    if (request.getWithRestMarks()) {
      poll.ask(answer);
    } else {
      answer.accept(PlacementReport.NONE);
    }
  }

  private ClusterDescription description(PlacementReport report) {
    ClusterDescription.Builder description =
        ClusterDescription.newBuilder()
            .setClusterId(clusterId)
            .setTimeline(state.timeline())
            .setTimeMillis(clock.millis());
    state
        .archives()
        .points()
        .forEach(each -> description.putReportedPoints(each.archiveId(), each.number()));

    for (KeyspaceEntry entry : state.catalogue().entries()) {
      var keyspace =
          description.addKeyspacesBuilder().setName(entry.name()).setGroup(entry.group());
      report.restMark(entry.group()).ifPresent(keyspace::setRestMark);
    }
    return description.setSettingsHash(settingsHash.of(state)).build();
  }

  private Requests<ReadSettingsRequest> readSettings(Answers<ClusterSettings> client) {
    return new ResponseStream<>(client, threads) {
      @Override
      void begin(ReadSettingsRequest request) {
        withPresentState(this, () -> send(List.of(ArchivedSettings.of(state)).iterator()));
      }
    };
  }

  private void report(ArchiveStatus status, Reply<ReportArchiveResponse> reply) {
    if (!isValid(status)) {
      reply.fail(
          Status.INVALID_ARGUMENT.withDescription(
              "quorate: the report needs a location of at most %d characters, ages of at most a year, names of keyspaces, and at most %d bytes"
                  .formatted(LOCATION_LENGTH_MAX, REPORT_BYTES_MAX)));
      return;
    }
    ArchiveList.Entry archive =
        new ArchiveList.Entry(
            status.getLocation(),
            clock.instant().minusMillis(status.getAgeMillis()),
            Duration.ofMillis(status.getAgeMaxMillis()),
            status.getBehindList(),
            Bytes.wrap(status.getCoverage().toByteArray()));
    submit(
        new ArchiveCommand.Report(
            archive, new ArchiveList.ReportedPoint(status.getArchiveId(), status.getPoint())),
        reply,
        answer -> {
          ArchiveList.Entry noted = answer.after().byLocation().get(archive.location());
          if (noted == null) {
            reply.fail(
                Status.FAILED_PRECONDITION.withDescription(
                    "quorate: the cluster has %d other archives; run 'quorate archive forget' for one of %s"
                        .formatted(ArchiveList.ARCHIVES_MAX, locations(answer.after()))));
          } else {
            reply.answer(
                ReportArchiveResponse.newBuilder()
                    .setNeedsCoverage(
                        noted.coverage().isEmpty()
                            || !noted.decodedCoverage().getProblem().isEmpty())
                    .build());
          }
        });
  }

  private static boolean isValid(ArchiveStatus status) {
    return !status.getLocation().isEmpty()
        && status.getLocation().length() <= LOCATION_LENGTH_MAX
        && status.getSerializedSize() <= REPORT_BYTES_MAX
        && isAge(status.getAgeMillis())
        && isAge(status.getAgeMaxMillis())
        && status.getBehindList().stream()
            .allMatch(name -> KeyspaceEntry.isName(name) || name.equals(ArchiveList.ALL_KEYSPACES));
  }

  private static boolean isAge(long millis) {
    return millis >= 0 && millis <= AGE_MAX.toMillis();
  }

  private void forget(ForgetArchiveRequest request, Reply<ForgetArchiveResponse> reply) {
    Consumer<ArchiveList> refuse =
        known ->
            reply.fail(
                Status.NOT_FOUND.withDescription(
                    "quorate: the cluster knows no archive at this location; it knows "
                        + locations(known)));
    if (request.getLocation().length() > LOCATION_LENGTH_MAX) {
      refuse.accept(state.archives());
      return;
    }
    submit(
        new ArchiveCommand.Forget(request.getLocation()),
        reply,
        answer -> {
          if (answer.after().equals(answer.before())) {
            refuse.accept(answer.before());
          } else {
            reply.answer(ForgetArchiveResponse.getDefaultInstance());
          }
        });
  }

  private static String locations(ArchiveList archives) {
    return archives.byLocation().isEmpty()
        ? "none"
        : ControlCharacters.escape(String.join(", ", archives.byLocation().keySet()));
  }

  private void submit(ArchiveCommand command, OpenCall call, Consumer<ArchiveAnswer> done) {
    if (state.timeline() == 0) {
      call.fail(NO_TIMELINE);
      return;
    }
    cluster.submit(
        command.encode(),
        outcome -> call.continueChange(outcome, answer -> done.accept((ArchiveAnswer) answer)));
  }

  private ListArchivesResponse list() {
    Instant now = clock.instant();
    ListArchivesResponse.Builder response =
        ListArchivesResponse.newBuilder().setTimeMillis(now.toEpochMilli());
    for (ArchiveList.Entry archive : state.archives().entries()) {
      response
          .addArchivesBuilder()
          .setLocation(archive.location())
          .setAgeMillis(archive.ageAt(now).toMillis())
          .setAgeMaxMillis(archive.ageMax().toMillis())
          .addAllBehind(archive.behind())
          .setCoverage(archive.decodedCoverage());
    }
    return response.build();
  }
}
