package io.quorate.server.admission;

import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.session.OpenRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.List;

/// What a request is to the limits of its keyspace.
public enum RequestKind {
  /// A read that the replica answers alone.
  LOCAL_READ,

  /// A read that needs the leader's confirmation.
  READ,

  WRITE,

  /// A write that only frees room or a lock. Rate limits neither count nor refuse it.
  RELEASE,

  /// A request that may wait for other clients or keyspaces, so it must not hold a turn.
  BLOCKING,

  /// Status, members, users, and the end of a session or its command.
  UNLIMITED;

  /// The kind of a request of the current call.
  static RequestKind of(Object request) {
    return switch (request) {
      case PutRequest _, LeaseGrantRequest _, ProclaimRequest _, OpenRequest _ -> WRITE;
      case RangeRequest range ->
          ReadOptions.current().isLocal(range.getSerializable()) ? LOCAL_READ : READ;
      case TxnRequest txn -> ofTxn(txn);
      case ExecuteRequest execute when execute.getEnd() -> UNLIMITED;
      case ExecuteRequest execute -> ofOperation(execute.getCommand()) == RELEASE ? RELEASE : WRITE;
      case DeleteRangeRequest _,
          CompactionRequest _,
          LeaseRevokeRequest _,
          UnlockRequest _,
          ResignRequest _ ->
          RELEASE;
      case LeaseTimeToLiveRequest _,
          LeaseLeasesRequest _,
          LeaderRequest _,
          HashKVRequest _,
          HashRequest _ ->
          READ;
      case LockRequest _, CampaignRequest _, CommitRequest _, ReadAgainRequest _ -> BLOCKING;
      default -> UNLIMITED;
    };
  }

  /// Whether neither branch puts or deletes a key.
  public static boolean isReadOnly(TxnRequest txn) {
    return ofTxn(txn) == READ;
  }

  private static RequestKind ofTxn(TxnRequest txn) {
    return combined(ofOperations(txn.getSuccessList()), ofOperations(txn.getFailureList()));
  }

  static RequestKind ofOperations(List<RequestOp> operations) {
    RequestKind kind = READ;
    for (RequestOp operation : operations) {
      kind = combined(kind, ofOperation(operation));
    }
    return kind;
  }

  private static RequestKind ofOperation(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_PUT -> WRITE;
      case REQUEST_DELETE_RANGE -> RELEASE;
      case REQUEST_TXN -> ofTxn(operation.getRequestTxn());
      case REQUEST_RANGE, REQUEST_NOT_SET -> READ;
    };
  }

  private static RequestKind combined(RequestKind first, RequestKind second) {
    return first == WRITE || second == READ ? first : second;
  }

  /// Whether etcd's clients repeat such a request by themselves, after `UNAVAILABLE`.
  boolean isRead() {
    return this == LOCAL_READ || this == READ;
  }
}
