package io.quorate.server.guard;

import io.grpc.Context;
import io.grpc.Status;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.kv.KvError;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.ReplyTask;
import java.util.Collections;
import java.util.List;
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
  /// What a request may do to the default keyspace.
  public enum Effect {
    NONE,
    CHANGES,
    ADDS
  }

  private final Alarms alarms;

  AlarmGuard(Alarms alarms) {
    this.alarms = alarms;
  }

  /// Executes a request, or answers it with an error. Before a refusal, the alarms are read from
  /// the leader: this server may not know yet that they were deactivated.
  void check(Object request, OpenCall reply, Runnable execution) {
    AlarmList known = alarms.inLog();
    Effect effect = known.alarms().isEmpty() ? Effect.NONE : effect(request);
    if (refusal(known, effect).isEmpty()) {
      execution.run();
      return;
    }
    Consumer<Status> refused = refusal -> reply.fail(Errors.withoutEffect(refusal));
    Context call = Context.current();
    alarms.refresh(outcome ->
        call.run(
            new ReplyTask(
                reply,
                () -> {
                  switch (outcome) {
                    case Outcome.Done(var latest, _) ->
                        refusal(latest, effect).ifPresentOrElse(refused, execution);
                    case Outcome.Refused(var reason) -> refused.accept(Errors.ofRepeatable(reason));
                    case Outcome.Unknown(var doubt) -> refused.accept(Errors.of(doubt));
                  }
                })));
  }

  private Optional<Status> refusal(AlarmList known, Effect effect) {
    if (effect != Effect.NONE && alarms.isCorrupt(known)) {
      return Optional.of(Errors.CORRUPT);
    }
    return effect == Effect.ADDS && known.has(AlarmList.Type.NOSPACE)
        ? Optional.of(Errors.of(KvError.NO_SPACE))
        : Optional.empty();
  }

  /// What a request of the current call may do to the default keyspace.
  public static Effect effect(Object request) {
    if (request instanceof CommitRequest commit) {
      return strongest(
          commit.getPartsList().stream()
              .filter(part -> part.getKeyspace().equals(Keyspaces.DEFAULT))
              .flatMap(part -> part.getWritesList().stream())
              .map(AlarmGuard::effect)
              .toList());
    }
    return KeyspaceSelector.selected().equals(Keyspaces.DEFAULT)
        ? switch (request) {
          case PutRequest _,
              LeaseGrantRequest _,
              LockRequest _,
              CampaignRequest _,
              ProclaimRequest _ ->
              Effect.ADDS;
          case DeleteRangeRequest _,
              CompactionRequest _,
              LeaseRevokeRequest _,
              UnlockRequest _,
              ResignRequest _ ->
              Effect.CHANGES;
          case TxnRequest txn -> effect(txn);
          case ExecuteRequest execute when execute.getEnd() -> Effect.NONE;
          case ExecuteRequest execute -> effect(execute.getCommand());
          default -> Effect.NONE;
        }
        : Effect.NONE;
  }

  private static Effect effect(TxnRequest txn) {
    return strongest(
        List.of(
            strongest(txn.getSuccessList().stream().map(AlarmGuard::effect).toList()),
            strongest(txn.getFailureList().stream().map(AlarmGuard::effect).toList())));
  }

  private static Effect effect(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_PUT -> Effect.ADDS;
      case REQUEST_DELETE_RANGE -> Effect.CHANGES;
      case REQUEST_TXN -> effect(operation.getRequestTxn());
      case REQUEST_RANGE, REQUEST_NOT_SET -> Effect.NONE;
    };
  }

  private static Effect strongest(List<Effect> effects) {
    return effects.isEmpty() ? Effect.NONE : Collections.max(effects);
  }
}
