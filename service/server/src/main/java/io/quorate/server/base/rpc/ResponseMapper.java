package io.quorate.server.base.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.api.etcd.CompactionResponse;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.ResponseOp;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResponse;

/// Converts results of the key-value store to etcd's responses.
public final class ResponseMapper {
  private static final int COPIED_MAX = 512;

  private ResponseMapper() {}

  public static RangeResponse range(ResponseHeader header, KvResponse.Range response) {
    RangeResponse.Builder builder =
        RangeResponse.newBuilder()
            .setHeader(header)
            .setMore(response.more())
            .setCount(response.count());
    for (io.quorate.kv.KeyValue kv : response.kvs()) {
      builder.addKvs(keyValue(kv));
    }
    return builder.build();
  }

  public static PutResponse put(ResponseHeader header, KvResponse.Put response) {
    PutResponse.Builder builder = PutResponse.newBuilder().setHeader(header);
    response.prevKv().ifPresent(kv -> builder.setPrevKv(keyValue(kv)));
    return builder.build();
  }

  public static DeleteRangeResponse deleteRange(
      ResponseHeader header, KvResponse.DeleteRange response) {
    DeleteRangeResponse.Builder builder =
        DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(response.deleted());
    for (io.quorate.kv.KeyValue kv : response.prevKvs()) {
      builder.addPrevKvs(keyValue(kv));
    }
    return builder.build();
  }

  public static TxnResponse txn(ResponseHeader header, KvResponse.Txn response) {
    TxnResponse.Builder builder =
        TxnResponse.newBuilder().setHeader(header).setSucceeded(response.succeeded());
    for (KvResponse.OfOperation operation : response.responses()) {
      builder.addResponses(operation(operation));
    }
    return builder.build();
  }

  public static CompactionResponse compact(ResponseHeader header, KvResponse.Compact response) {
    return CompactionResponse.newBuilder().setHeader(header).build();
  }

  /// Within a txn, the header contains only the revision.
  public static ResponseOp operation(KvResponse.OfOperation response) {
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(response.revision()).build();
    return switch (response) {
      case KvResponse.Range range ->
          ResponseOp.newBuilder().setResponseRange(range(header, range)).build();
      case KvResponse.Put put -> ResponseOp.newBuilder().setResponsePut(put(header, put)).build();
      case KvResponse.DeleteRange delete ->
          ResponseOp.newBuilder().setResponseDeleteRange(deleteRange(header, delete)).build();
      case KvResponse.Txn txn -> ResponseOp.newBuilder().setResponseTxn(txn(header, txn)).build();
    };
  }

  public static KeyValue keyValue(io.quorate.kv.KeyValue kv) {
    return KeyValue.newBuilder()
        .setKey(bytes(kv.key()))
        .setValue(bytes(kv.value()))
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setLease(kv.lease())
        .build();
  }

  /// Shares the array, since both types are immutable. Short arrays are copied, which costs less
  /// than the buffers that sharing and encoding them would take.
  public static ByteString bytes(Bytes bytes) {
    return bytes.length() <= COPIED_MAX
        ? UnsafeByteOperations.unsafeWrap(bytes.toArray())
        : UnsafeByteOperations.unsafeWrap(bytes.asBuffer());
  }
}
