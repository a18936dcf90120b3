package io.quorate.server.base.rpc;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.transaction.Part;

/// The first key or range that a request names. Long keys are truncated.
///
/// @param key empty if the request names none
/// @param rangeEnd as in etcd's API
@SuppressWarnings("exports") // other modules use only the factories for paths
public record RequestKeys(ByteString key, ByteString rangeEnd) {
  public static final RequestKeys NONE = new RequestKeys(ByteString.EMPTY, ByteString.EMPTY);
  public static final int BYTES_MAX = 128;

  public RequestKeys {
    key = truncated(key);
    rangeEnd = truncated(rangeEnd);
  }

  /// Copies, because a substring would keep the whole key in memory.
  public static ByteString truncated(ByteString key) {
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

  public static RequestKeys of(TxnRequest txn) {
    if (txn.getSuccessCount() > 0) {
      return of(txn.getSuccess(0));
    }
    return txn.getCompareCount() > 0
        ? new RequestKeys(txn.getCompare(0).getKey(), txn.getCompare(0).getRangeEnd())
        : NONE;
  }

  public static RequestKeys of(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_PUT -> single(operation.getRequestPut().getKey());
      case REQUEST_RANGE ->
          new RequestKeys(
              operation.getRequestRange().getKey(), operation.getRequestRange().getRangeEnd());
      case REQUEST_DELETE_RANGE -> of(operation.getRequestDeleteRange());
      case REQUEST_TXN -> of(operation.getRequestTxn());
      case REQUEST_NOT_SET -> NONE;
    };
  }

  public static RequestKeys of(DeleteRangeRequest delete) {
    return new RequestKeys(delete.getKey(), delete.getRangeEnd());
  }

  public static RequestKeys of(Part part) {
    if (part.getWritesCount() > 0) {
      return of(part.getWrites(0));
    }
    return part.getSeenCount() > 0
        ? new RequestKeys(part.getSeen(0).getKey(), part.getSeen(0).getRangeEnd())
        : NONE;
  }

  public static RequestKeys single(ByteString key) {
    return new RequestKeys(key, ByteString.EMPTY);
  }

  /// The queue of a lock or an election.
  public static RequestKeys below(ByteString name) {
    return new RequestKeys(
        name.concat(ByteString.copyFromUtf8("/")), name.concat(ByteString.copyFromUtf8("0")));
  }
}
