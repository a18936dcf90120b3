package io.quorate.server.call.tenant;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.AlarmResponse;
import io.quorate.api.etcd.AlarmType;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.runtime.Consistency;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.Step;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.Access;
import io.quorate.server.call.auth.Credentials;
import io.quorate.server.call.auth.Identities;
import io.quorate.server.call.guard.Alarms;
import io.quorate.server.cluster.AlarmList.Alarm;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// Tests a read in a keyspace and gets its alarms, for the health pages. The probe is a method, so
/// that it is forwarded to a replica like any read. It needs no user, and no port offers it.
///
/// @param steps those of a call that this member begins itself
public record KeyspaceProbe(
    ApiMethod<RangeRequest, AlarmResponse> method, Identities identities, List<Step> steps) {
  private static final MethodDescriptor<RangeRequest, AlarmResponse> PROBE =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(),
              MaintenanceGrpc.getAlarmMethod().getResponseMarshaller())
          .setFullMethodName("quorate.internal.Health/Probe")
          .build();

  public static ApiMethod<RangeRequest, AlarmResponse> method(
      KeyspaceSelector selector, Alarms alarms) {
    Handler<RangeRequest, AlarmResponse> handler =
        selector.atReplica((keyspace, request, reply) ->
            keyspace
                .requests()
                .probe(
                    request.getSerializable() ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE,
                    failure ->
                        failure.ifPresentOrElse(
                            reason -> reply.fail(Status.UNAVAILABLE.withDescription(reason)),
                            () -> reply.answer(response(alarms.of(keyspace))))));
    return new ApiMethod<>(
        PROBE,
        Reach.KEYSPACE,
        (_, _) -> Access.General.ANYBODY,
        (_, _) -> Effect.LOCAL_REPORT.work(),
        _ -> Repeat.ALWAYS,
        Audit.never(),
        List.of(),
        Handler.with(handler, Handler.Trait.AT_LEARNERS));
  }

  private static AlarmResponse response(Set<Alarm> alarms) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    alarms.forEach(
        alarm -> response.addAlarmsBuilder().setAlarm(AlarmType.valueOf(alarm.type().name())));
    return response.build();
  }

  /// @param done gets the names of the active alarms, and the reason if the read has failed
  public void run(
      String keyspace, Consistency consistency, BiConsumer<Set<String>, Optional<String>> done) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setSerializable(consistency.equals(Consistency.SERIALIZABLE))
            .build();
    Reply<AlarmResponse> reply =
        new Reply<>() {
          @Override
          public void answer(AlarmResponse response) {
            done.accept(
                response.getAlarmsList().stream()
                    .map(each -> each.getAlarm().name())
                    .collect(Collectors.toSet()),
                Optional.empty());
          }

          @Override
          public void fail(Status status) {
            done.accept(Set.of(), Optional.of(String.valueOf(status.getDescription())));
          }
        };
    CallHead head = CallHead.internal(identities.of(new Credentials.None()), keyspace);
    new UnaryCall<>(method, head, request, reply).begin(steps);
  }
}
