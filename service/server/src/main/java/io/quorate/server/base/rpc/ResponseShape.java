package io.quorate.server.base.rpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import io.quorate.kv.state.ResponseSize;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/// A response message that is not built. It has short fields, and one field that may be long: that
/// one has either key-values or other such messages. Used by one thread at a time.
public final class ResponseShape {
  private final Message shortFields;
  private final FieldDescriptor longField;
  private final List<KeyValue> kvs;
  private final int childCount;
  private final IntFunction<ResponseShape> children;

  /// The encoded lengths of the results in the whole response. Each takes a pass over its keys.
  private final IdentityHashMap<List<KeyValue>, Long> lengths;

  private ResponseShape(
      Message outline,
      KvResponse.OfOperation response,
      IdentityHashMap<List<KeyValue>, Long> lengths) {
    this.lengths = lengths;
    int number =
        switch (outline) {
          case RangeResponse _ -> RangeResponse.KVS_FIELD_NUMBER;
          case PutResponse _ -> PutResponse.PREV_KV_FIELD_NUMBER;
          case DeleteRangeResponse _ -> DeleteRangeResponse.PREV_KVS_FIELD_NUMBER;
          case TxnResponse _ -> TxnResponse.RESPONSES_FIELD_NUMBER;
          default -> 0;
        };
    if (number == 0) { // an envelope, whose last field is the response
      longField = List.copyOf(outline.getAllFields().keySet()).getLast();
      Message content = (Message) outline.getField(longField);
      shortFields = outline.toBuilder().clearField(longField).build();
      kvs = List.of();
      childCount = 1;
      children = _ -> new ResponseShape(content, response, lengths);
      return;
    }
    longField = outline.getDescriptorForType().findFieldByNumber(number);
    shortFields = outline;
    kvs = ResponseSize.keyValues(response);
    List<KvResponse.OfOperation> nested =
        response instanceof KvResponse.Txn txn ? txn.responses() : List.of();
    childCount = nested.size();
    children =
        index ->
            new ResponseShape(
                ResponseMapper.operation(emptied(nested.get(index))), nested.get(index), lengths);
  }

  /// @param message converts a response to its message; it gets one without key-values
  static ResponseShape of(KvResponse.OfOperation response, Function<KvResponse, ?> message) {
    return new ResponseShape(
        (Message) message.apply(emptied(response)), response, new IdentityHashMap<>());
  }

  private static KvResponse.OfOperation emptied(KvResponse.OfOperation response) {
    long revision = response.revision();
    return switch (response) {
      case KvResponse.Range range ->
          new KvResponse.Range(revision, List.of(), range.more(), range.count());
      case KvResponse.Put _ -> new KvResponse.Put(revision, List.of());
      case KvResponse.DeleteRange delete ->
          new KvResponse.DeleteRange(revision, delete.deleted(), List.of());
      case KvResponse.Txn txn -> new KvResponse.Txn(revision, txn.succeeded(), List.of());
    };
  }

  public FieldDescriptor longField() {
    return longField;
  }

  Message shortFields() {
    return shortFields;
  }

  /// The short fields that precede the long one.
  public Message fieldsBefore() {
    return shortFields(true);
  }

  /// The short fields that follow the long one.
  public Message fieldsAfter() {
    return shortFields(false);
  }

  private Message shortFields(boolean before) {
    Message.Builder kept = shortFields.toBuilder();
    for (FieldDescriptor field : shortFields.getAllFields().keySet()) {
      if ((field.getNumber() < longField.getNumber()) != before) {
        kept.clearField(field);
      }
    }
    return kept.build();
  }

  List<KeyValue> kvs() {
    return kvs;
  }

  int childCount() {
    return childCount;
  }

  ResponseShape child(int index) {
    return children.apply(index);
  }

  /// The length of the message as a protocol buffer. The key tree has the length of each value, so
  /// present values are not read.
  long length() {
    long length = shortFields.getSerializedSize();
    for (int i = 0; i < childCount; i++) {
      length += fieldLength(child(i).length());
    }
    return kvs.isEmpty() ? length : length + lengths.computeIfAbsent(kvs, ResponseShape::length);
  }

  private static long length(List<KeyValue> kvs) {
    long[] sum = {0};
    ResponseSize.forEachLength(
        kvs,
        (kv, value) ->
            sum[0] +=
                fieldLength(
                    ResponseMapper.keyValue(kv).getSerializedSize()
                        + (value == 0 ? 0 : fieldLength(value))));
    return sum[0];
  }

  /// The length of a field whose number is less than 16.
  private static long fieldLength(long content) {
    return 1 + CodedOutputStream.computeUInt64SizeNoTag(content) + content;
  }
}
