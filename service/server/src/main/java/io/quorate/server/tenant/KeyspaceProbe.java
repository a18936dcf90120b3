package io.quorate.server.tenant;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.AlarmResponse;
import io.quorate.api.etcd.AlarmType;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.runtime.Consistency;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.guard.Alarms;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.UnaryMethod;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Tests a read in a keyspace and gets its alarms, for the health pages. The probe is a method, so
/// that it is forwarded to a replica like any read. It needs no user, and no port offers it.
///
/// @param routed the [#method] for keyspaces on any member
public record KeyspaceProbe(UnaryMethod<RangeRequest, AlarmResponse> routed) {
  private static final MethodDescriptor<RangeRequest, AlarmResponse> PROBE =
      KVGrpc.getRangeMethod().toBuilder(
              KVGrpc.getRangeMethod().getRequestMarshaller(),
              MaintenanceGrpc.getAlarmMethod().getResponseMarshaller())
          .setFullMethodName("quorate.internal.Health/Probe")
          .build();

  /// The method at a replica.
  public static UnaryMethod<RangeRequest, AlarmResponse> method(
      KeyspaceSelector selector, Alarms alarms) {
    return selector.method(
        PROBE,
        Function.identity(),
        (keyspace, request, reply) ->
            keyspace
                .requests()
                .probe(
                    request.getSerializable() ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE,
                    failure ->
                        failure.ifPresentOrElse(
                            reason -> reply.fail(Status.UNAVAILABLE.withDescription(reason)),
                            () -> reply.answer(response(alarms.of(keyspace))))));
  }

  private static AlarmResponse response(Set<Alarm> alarms) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder();
    alarms.forEach(
        alarm -> response.addAlarmsBuilder().setAlarm(AlarmType.valueOf(alarm.type().name())));
    return response.build();
  }

  /// @param done gets the names of the active alarms, and the reason if the read has failed
  void run(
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
    KeyspaceSelector.context(keyspace).run(() -> routed.handler().accept(request, reply));
  }
}
