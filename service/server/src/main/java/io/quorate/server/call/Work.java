package io.quorate.server.call;

import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.List;
import java.util.stream.Stream;

/// What one request does, and where.
///
/// @param keys the first ones that it names
/// @param parts the keyspaces that it names in its fields; empty if it concerns the selected one
public record Work(Effect effect, RequestKeys keys, List<Part> parts) {
  /// @param bytes those of the request that concern this keyspace
  public record Part(String keyspace, Effect effect, int bytes) {}

  public static Work ofRange(RangeRequest range, ReadOptions options) {
    return read(options.isLocal(range.getSerializable()))
        .on(new RequestKeys(range.getKey(), range.getRangeEnd()));
  }

  public static Work ofTxn(TxnRequest txn, ReadOptions options) {
    Effect effect = effect(txn);
    return (effect == Effect.READ ? read(options.isLocal(isSerializable(txn))) : effect)
        .on(RequestKeys.of(txn));
  }

  /// Of an operation that goes through the log, even if it only reads.
  public static Work ofOperation(RequestOp operation) {
    Effect effect = effect(operation);
    return (effect == Effect.READ ? Effect.SESSION : effect).on(RequestKeys.of(operation));
  }

  /// Of a transaction over several keyspaces.
  public static Work ofParts(List<io.quorate.api.transaction.Part> messages) {
    if (messages.isEmpty()) {
      return Effect.REPORT.work();
    }
    List<Part> parts =
        messages.stream()
            .map(part ->
                new Part(
                    part.getKeyspace(), effect(part.getWritesList()), part.getSerializedSize()))
            .toList();
    Effect effect = parts.stream().map(Part::effect).reduce(Effect.READ, Work::combined);
    return new Work(effect, RequestKeys.of(messages.getFirst()), parts);
  }

  /// Whether neither branch puts or deletes a key.
  public static boolean isReadOnly(TxnRequest txn) {
    return effect(txn) == Effect.READ;
  }

  /// What the request does to one keyspace, if the call has selected `selected`.
  public Effect effectOn(String keyspace, String selected) {
    if (parts.isEmpty()) {
      return keyspace.equals(selected) ? effect : Effect.REPORT;
    }
    return parts.stream()
        .filter(part -> part.keyspace.equals(keyspace))
        .map(Part::effect)
        .reduce(Work::combined)
        .orElse(Effect.REPORT);
  }

  private static Effect read(boolean isLocal) {
    return isLocal ? Effect.LOCAL_READ : Effect.READ;
  }

  /// As in etcd, every operation must be a serializable range.
  private static boolean isSerializable(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .allMatch(operation -> operation.getRequestRange().getSerializable());
  }

  private static Effect effect(TxnRequest txn) {
    return combined(effect(txn.getSuccessList()), effect(txn.getFailureList()));
  }

  private static Effect effect(List<RequestOp> operations) {
    Effect effect = Effect.READ;
    for (RequestOp operation : operations) {
      effect = combined(effect, effect(operation));
    }
    return effect;
  }

  private static Effect effect(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_PUT -> Effect.ADD;
      case REQUEST_DELETE_RANGE -> Effect.FREE;
      case REQUEST_TXN -> effect(operation.getRequestTxn());
      case REQUEST_RANGE, REQUEST_NOT_SET -> Effect.READ;
    };
  }

  private static Effect combined(Effect first, Effect second) {
    return first == Effect.ADD || second == Effect.READ ? first : second;
  }
}
