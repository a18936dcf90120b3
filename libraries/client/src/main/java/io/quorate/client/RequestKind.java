package io.quorate.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import java.util.SplittableRandom;

/// Creates the requests of one kind of load. Parts that all requests share are created once.
sealed interface RequestKind<Q, R> {
  /// The next key after a key is that key with this byte.
  ByteString ZERO = ByteString.copyFrom(new byte[1]);

  MethodDescriptor<Q, R> method();

  /// The request for the key with this number.
  Q request(long key);

  /// Whether the key did not exist.
  boolean missed(R response);

  static RequestKind<?, ?> of(Operation operation, KeyPlan keys) {
    if (operation instanceof Operation.Range range) {
      return new Ranges(keys, range.keys(), range.level() == ReadLevel.SERIALIZABLE);
    }
    var value = value(operation.valueSize());
    return operation instanceof Operation.Txn txn
        ? new Txns(keys, txn.puts(), value)
        : new Puts(keys, value);
  }

  /// Bytes that compress badly, the same in every run.
  private static ByteString value(int size) {
    var bytes = new byte[size];
    new SplittableRandom(size).nextBytes(bytes);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static ByteString wrapped(KeyPlan keys, long number) {
    return UnsafeByteOperations.unsafeWrap(keys.key(number));
  }

  record Puts(KeyPlan keys, ByteString value) implements RequestKind<PutRequest, PutResponse> {
    @Override
    public MethodDescriptor<PutRequest, PutResponse> method() {
      return KVGrpc.getPutMethod();
    }

    @Override
    public PutRequest request(long key) {
      return PutRequest.newBuilder().setKey(wrapped(keys, key)).setValue(value).build();
    }

    @Override
    public boolean missed(PutResponse response) {
      return false;
    }
  }

  /// @param length how many keys a request reads
  record Ranges(KeyPlan keys, int length, boolean serializable)
      implements RequestKind<RangeRequest, RangeResponse> {
    @Override
    public MethodDescriptor<RangeRequest, RangeResponse> method() {
      return KVGrpc.getRangeMethod();
    }

    @Override
    public RangeRequest request(long key) {
      var first = Math.min(key, keys.space() - length);
      var range =
          RangeRequest.newBuilder().setKey(wrapped(keys, first)).setSerializable(serializable);
      if (length > 1) {
        range.setRangeEnd(wrapped(keys, first + length - 1).concat(ZERO));
      }
      return range.build();
    }

    @Override
    public boolean missed(RangeResponse response) {
      return response.getCount() == 0;
    }
  }

  record Txns(KeyPlan keys, int puts, ByteString value)
      implements RequestKind<TxnRequest, TxnResponse> {
    @Override
    public MethodDescriptor<TxnRequest, TxnResponse> method() {
      return KVGrpc.getTxnMethod();
    }

    @Override
    public TxnRequest request(long key) {
      var txn = TxnRequest.newBuilder();
      txn.addCompare(
          Compare.newBuilder()
              .setKey(wrapped(keys, key))
              .setTarget(Compare.CompareTarget.VERSION)
              .setResult(Compare.CompareResult.GREATER)
              .setVersion(-1));
      for (int i = 0; i < puts; i++) {
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(wrapped(keys, (key + i) % keys.space()))
                        .setValue(value)));
      }
      return txn.build();
    }

    @Override
    public boolean missed(TxnResponse response) {
      return false;
    }
  }
}
