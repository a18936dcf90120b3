package io.quorate.server.call.guard;

import io.grpc.Status;
import io.quorate.kv.KvError;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.Call;
import io.quorate.server.call.Effect;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.cluster.KeyspaceEntry;
import java.util.Optional;
import java.util.function.Consumer;

/// Refuses writes to the default keyspace while an alarm is in the log, with etcd's errors. Other
/// keyspaces have quotas of their own.
///
/// | alarm | refused requests |
/// | --- | --- |
/// | `NOSPACE` | those that put keys or grant leases |
/// | `CORRUPT` | all changes, at the member with the wrong data. etcd refuses them everywhere, although a
///   majority agrees |
public final class AlarmGuard {
  private final Alarms alarms;

  public AlarmGuard(Alarms alarms) {
    this.alarms = alarms;
  }

  /// A [io.quorate.server.call.Step]. A stream changes nothing that alarms concern.
  public void check(Call<?, ?> call) {
    AlarmList known = alarms.inLog();
    if (!known.alarms().isEmpty() && call instanceof UnaryCall<?, ?> unary) {
      Effect effect = unary.work().effectOn(KeyspaceEntry.DEFAULT, call.keyspace());
      if (refusal(known, effect).isPresent()) {
        checkLatest(call, effect);
        return;
      }
    }
    call.proceed();
  }

  /// Reads the alarms from the leader: this server may not know yet that they were deactivated.
  private void checkLatest(Call<?, ?> call, Effect effect) {
    Consumer<Status> refused = refusal -> call.fail(Errors.withoutEffect(refusal));
    alarms.refresh(outcome ->
        call.answerBy(
            Runnable::run,
            () -> {
              switch (outcome) {
                case Outcome.Done(var latest, _) ->
                    refusal(latest, effect).ifPresentOrElse(refused, call::proceed);
                case Outcome.Refused(var reason) -> refused.accept(Errors.ofRepeatable(reason));
                case Outcome.Unknown(var doubt) -> refused.accept(Errors.of(doubt));
              }
            }));
  }

  private Optional<Status> refusal(AlarmList known, Effect effect) {
    if (effect.changesKeys() && alarms.isCorrupt(known)) {
      return Optional.of(Errors.CORRUPT);
    }
    return effect.needsRoom() && known.has(AlarmList.Type.NOSPACE)
        ? Optional.of(Errors.of(KvError.NO_SPACE))
        : Optional.empty();
  }
}
