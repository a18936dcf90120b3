package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import org.apiguardian.api.API;

/// An operation of a [Txn].
@API(status = STABLE)
public final class Op {
  private final RequestOp message;

  private Op(RequestOp.Builder message) {
    this.message = message.build();
  }

  RequestOp message() {
    return message;
  }

  /// Sets a key, without a lease.
  public static Op put(Bytes key, Bytes value) {
    return put(ProtoBytes.put(key, value, 0));
  }

  /// Sets a key that exists until the lease ends.
  public static Op put(Bytes key, Bytes value, Lease lease) {
    return put(ProtoBytes.put(key, value, lease.id()));
  }

  static Op put(PutRequest put) {
    return new Op(RequestOp.newBuilder().setRequestPut(put));
  }

  /// Reads a key. The result is in [TxnResult#found].
  public static Op get(Bytes key) {
    return get(KeyRange.key(key));
  }

  /// Reads a range of keys. The result is in [TxnResult#found].
  public static Op get(KeyRange keys) {
    return new Op(
        RequestOp.newBuilder()
            .setRequestRange(
                RangeRequest.newBuilder()
                    .setKey(ProtoBytes.of(keys.first()))
                    .setRangeEnd(ProtoBytes.of(keys.end()))));
  }

  /// Deletes a key. The result is in [TxnResult#deleted].
  public static Op delete(Bytes key) {
    return delete(KeyRange.key(key));
  }

  /// Deletes a range of keys. The result is in [TxnResult#deleted].
  public static Op delete(KeyRange keys) {
    return new Op(RequestOp.newBuilder().setRequestDeleteRange(deletion(keys)));
  }

  static DeleteRangeRequest deletion(KeyRange keys) {
    return DeleteRangeRequest.newBuilder()
        .setKey(ProtoBytes.of(keys.first()))
        .setRangeEnd(ProtoBytes.of(keys.end()))
        .build();
  }
}
