package io.quorate.server.activity;

import com.google.protobuf.ByteString;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.election.ProclaimRequest;
import io.quorate.api.election.ResignRequest;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.api.transaction.Part;

/// The first key or range that a request names. Long keys are truncated.
///
/// @param key empty if the request names none
/// @param rangeEnd as in etcd's API
@SuppressWarnings("exports") // other modules use only the factories for paths
public record RequestKeys(ByteString key, ByteString rangeEnd) {
  public static final RequestKeys NONE = new RequestKeys(ByteString.EMPTY, ByteString.EMPTY);
  static final int BYTES_MAX = 128;

  public RequestKeys {
    key = truncated(key);
    rangeEnd = truncated(rangeEnd);
  }

  /// Copies, because a substring would keep the whole key in memory.
  static ByteString truncated(ByteString key) {
    return key.size() <= BYTES_MAX
        ? key
        : ByteString.copyFrom(key.substring(0, BYTES_MAX).toByteArray());
  }

  public static RequestKeys ofPath(String path) {
    return single(ByteString.copyFromUtf8(path));
  }

  /// The range of the keys below a path.
  public static RequestKeys belowPath(String path) {
    return below(ByteString.copyFromUtf8(path.equals("/") ? "" : path));
  }

  static RequestKeys of(Object request) {
    return switch (request) {
      case PutRequest put -> single(put.getKey());
      case RangeRequest range -> new RequestKeys(range.getKey(), range.getRangeEnd());
      case TxnRequest txn when txn.getSuccessCount() > 0 -> of(txn.getSuccess(0));
      case TxnRequest txn when txn.getCompareCount() > 0 ->
          new RequestKeys(txn.getCompare(0).getKey(), txn.getCompare(0).getRangeEnd());
      case DeleteRangeRequest delete -> new RequestKeys(delete.getKey(), delete.getRangeEnd());
      case RequestOp operation ->
          switch (operation.getRequestCase()) {
            case REQUEST_PUT -> of(operation.getRequestPut());
            case REQUEST_RANGE -> of(operation.getRequestRange());
            case REQUEST_DELETE_RANGE -> of(operation.getRequestDeleteRange());
            case REQUEST_TXN -> of(operation.getRequestTxn());
            case REQUEST_NOT_SET -> NONE;
          };
      case ExecuteRequest execute -> of(execute.getCommand());
      case Part part when part.getWritesCount() > 0 -> of(part.getWrites(0));
      case Part part when part.getSeenCount() > 0 ->
          new RequestKeys(part.getSeen(0).getKey(), part.getSeen(0).getRangeEnd());
      case LockRequest lock -> below(lock.getName());
      case UnlockRequest unlock -> single(unlock.getKey());
      case CampaignRequest campaign -> below(campaign.getName());
      case LeaderRequest leader -> below(leader.getName());
      case ProclaimRequest proclaim -> single(proclaim.getLeader().getKey());
      case ResignRequest resign -> single(resign.getLeader().getKey());
      default -> NONE;
    };
  }

  private static RequestKeys single(ByteString key) {
    return new RequestKeys(key, ByteString.EMPTY);
  }

  private static RequestKeys below(ByteString name) {
    return new RequestKeys(
        name.concat(ByteString.copyFromUtf8("/")), name.concat(ByteString.copyFromUtf8("0")));
  }
}
