package io.quorate.server.base.rpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.grpc.LongAnswer;
import io.quorate.kv.KeyValue;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Writes each part of a response to `RangeStream` as a message of its own. Only the last one has
/// the header, `more` and `count`.
public final class RangeStreamEncoder implements PartEncoder {
  private RangeResponse.Builder part = RangeResponse.newBuilder();

  @Override
  public void open(ResponseShape message, @Nullable FieldDescriptor field, boolean isFirst) {}

  @Override
  public void add(KeyValue kv, FieldDescriptor field, boolean isFirst) {
    part.addKvs(ResponseMapper.keyValue(kv));
  }

  @Override
  public void close(ResponseShape message, boolean isEmpty) {
    if (message.shortFields() instanceof RangeResponse fields) {
      part.mergeFrom(fields);
    }
  }

  @Override
  public byte[] takePart() throws IOException {
    RangeStreamResponse message = RangeStreamResponse.newBuilder().setRangeResponse(part).build();
    part = RangeResponse.newBuilder();
    int length = message.getSerializedSize();
    byte[] bytes = Arrays.copyOf(LongAnswer.prefix(length), LongAnswer.PREFIX_BYTES + length);
    message.writeTo(CodedOutputStream.newInstance(bytes, LongAnswer.PREFIX_BYTES, length));
    return bytes;
  }
}
