package io.quorate.server.service.etcd;

import io.grpc.Status;
import io.quorate.api.etcd.AlarmMember;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AlarmResponse;
import io.quorate.api.etcd.AlarmType;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.guard.Alarms;
import io.quorate.server.cluster.AlarmAnswer;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.members.change.MemberErrors;
import java.util.Collection;
import java.util.List;

/// Lists, activates and deactivates [Alarms], as `etcdctl alarm` requests it.
final class AlarmRequests {
  private static final Status UNKNOWN_TYPE =
      Status.INVALID_ARGUMENT.withDescription("quorate: unknown type of alarm");
  private static final Status UNKNOWN_ACTION =
      Status.INVALID_ARGUMENT.withDescription("quorate: unknown action for alarms");
  private static final Status UPGRADE_UNFINISHED =
      Status.UNAVAILABLE.withDescription(
          "quorate: alarms can be activated when all members run this release");

  private static final Status ONLY_IN_DEFAULT =
      Status.FAILED_PRECONDITION.withDescription(
          "quorate: only keyspace default has alarms that clients activate; to refuse puts in another one, lower its quota");

  /// Stands for the whole cluster.
  private static final long NO_MEMBER = 0;

  private final Keyspace keyspace;
  private final Alarms alarms;

  AlarmRequests(Keyspace keyspace, Alarms alarms) {
    this.keyspace = keyspace;
    this.alarms = alarms;
  }

  void answer(AlarmRequest request, Reply<AlarmResponse> reply) {
    switch (request.getAction()) {
      case GET ->
          reply.answer(
              response(
                  alarms.of(keyspace).stream()
                      .filter(alarm -> isAskedFor(request, alarm))
                      .toList()));
      case ACTIVATE -> change(request, true, reply);
      case DEACTIVATE -> change(request, false, reply);
      case UNRECOGNIZED -> reply.fail(UNKNOWN_ACTION);
    }
  }

  private static boolean isAskedFor(AlarmRequest request, Alarm alarm) {
    return (request.getMemberID() == NO_MEMBER || request.getMemberID() == alarm.member())
        && (request.getAlarm() == AlarmType.NONE || request.getAlarm() == message(alarm.type()));
  }

  private void change(AlarmRequest request, boolean active, Reply<AlarmResponse> reply) {
    if (!keyspace.entry().isDefault()) {
      if (active) {
        reply.fail(ONLY_IN_DEFAULT);
      } else {
        reply.answer(response(List.of())); // these alarms end with their cause
      }
      return;
    }
    long member = request.getMemberID();
    if (active && member != NO_MEMBER && !alarms.isMember(member)) {
      reply.fail(MemberErrors.of(MemberAnswer.Refusal.NOT_FOUND));
      return;
    }
    switch (request.getAlarm()) {
      case NONE -> reply.answer(response(List.of()));
      case NOSPACE -> change(new Alarm(member, AlarmList.Type.NOSPACE), active, reply);
      case CORRUPT -> change(new Alarm(member, AlarmList.Type.CORRUPT), active, reply);
      case UNRECOGNIZED -> reply.fail(UNKNOWN_TYPE);
    }
  }

  /// As in etcd, the answer contains the alarm, unless there was none to deactivate.
  private void change(Alarm alarm, boolean active, Reply<AlarmResponse> reply) {
    alarms.awaitSupport(isSupported -> {
      if (isSupported) {
        alarms.change(
            alarm,
            active,
            outcome ->
                reply.continueChange(
                    outcome.map(AlarmAnswer.class::cast),
                    answer ->
                        reply.answer(
                            response(active || answer.changed() ? List.of(alarm) : List.of()))));
      } else if (active) {
        reply.fail(UPGRADE_UNFINISHED);
      } else {
        reply.answer(response(List.of()));
      }
    });
  }

  private AlarmResponse response(Collection<Alarm> listed) {
    return AlarmResponse.newBuilder()
        .setHeader(keyspace.header())
        .addAllAlarms(
            listed.stream()
                .map(alarm ->
                    AlarmMember.newBuilder()
                        .setMemberID(alarm.member())
                        .setAlarm(message(alarm.type()))
                        .build())
                .toList())
        .build();
  }

  private static AlarmType message(AlarmList.Type type) {
    return switch (type) {
      case NOSPACE -> AlarmType.NOSPACE;
      case CORRUPT -> AlarmType.CORRUPT;
    };
  }
}
