package io.quorate.server.etcd;

import static com.google.protobuf.CodedOutputStream.computeUInt32SizeNoTag;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.grpc.LongAnswer;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.ResponseMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The answer to a long range, which reads its values when the client is ready for them.
///
/// Each part is a `RangeResponse` with the next keys. For `RangeStream` it is a message of its own.
/// For `Range` the parts follow one prefix, since protocol buffers that follow each other are read
/// as one; the index tells the length of all in advance.
final class RangeInParts implements LongAnswer {
  private static final int PART_BYTES = 256 << 10;

  /// The memory of an element of the result, which refers to a version.
  private static final int ELEMENT_BYTES = 32;

  /// About the length of the numbers of an element.
  private static final int NUMBERS_BYTES = 32;

  private final LongRead read;
  private final ResponseHeader header;
  private final Executor threads;
  private final int count;

  /// The length of the only message; -1 for a stream.
  private final int length;

  /// The index of the next element; -1 after the last part.
  private int next;

  private RangeInParts(
      LongRead read, KvResponse.Range result, ResponseHeader header, Executor threads, int length) {
    this.read = read;
    this.header = header;
    this.threads = threads;
    this.count = result.kvs().size();
    this.length = length;
    read.keep(result);
  }

  /// @param read ends with the answer
  static RangeInParts asStream(
      LongRead read, KvResponse.Range result, ResponseHeader header, Executor threads) {
    return new RangeInParts(read, result, header, threads, -1);
  }

  /// Empty if it is longer than a message can be.
  static Optional<RangeInParts> asMessage(
      LongRead read, KvResponse.Range result, ResponseHeader header, Executor threads) {
    long length =
        RangeResponse.newBuilder()
            .setHeader(header)
            .setMore(result.more())
            .setCount(result.count())
            .build()
            .getSerializedSize();
    for (int i = 0; i < result.kvs().size() && length <= Integer.MAX_VALUE; i++) {
      read.requireView();
      int value = result.valueLength(i);
      length +=
          field(
              ResponseMapper.keyValue(result.withoutValue(i)).getSerializedSize()
                  + (value == 0 ? 0 : field(value)));
    }
    return length > Integer.MAX_VALUE
        ? Optional.empty()
        : Optional.of(new RangeInParts(read, result, header, threads, (int) length));
  }

  /// The length of a field with a small number, and with this content.
  private static int field(int bytes) {
    return 1 + computeUInt32SizeNoTag(bytes) + bytes;
  }

  @Override
  public long memory() {
    return (long) ELEMENT_BYTES * count;
  }

  @Override
  public void next(Consumer<byte[]> part, Consumer<Status> failed) {
    OpenCall call = failed::accept;
    call.answerBy(threads, () -> part.accept(next < 0 ? new byte[0] : nextPart()));
  }

  private byte[] nextPart() {
    KvResponse.Range result = read.kept();
    List<KeyValue> kvs = result.kvs();
    boolean isFirst = next == 0;
    RangeResponse.Builder part = RangeResponse.newBuilder();
    for (long bytes = 0; next < count && bytes < PART_BYTES; next++) {
      KeyValue kv = kvs.get(next);
      part.addKvs(ResponseMapper.keyValue(kv));
      bytes += NUMBERS_BYTES + kv.key().length() + kv.value().length();
    }
    if (next == count) {
      part.setMore(result.more()).setCount(result.count());
      next = -1;
    }
    if (length < 0 ? next < 0 : isFirst) {
      part.setHeader(header);
    }
    if (length >= 0) {
      return encode(isFirst ? LongAnswer.prefix(length) : new byte[0], part.build());
    }
    RangeStreamResponse message = RangeStreamResponse.newBuilder().setRangeResponse(part).build();
    return encode(LongAnswer.prefix(message.getSerializedSize()), message);
  }

  private static byte[] encode(byte[] prefix, MessageLite message) {
    byte[] all = Arrays.copyOf(prefix, prefix.length + message.getSerializedSize());
    try {
      message.writeTo(
          CodedOutputStream.newInstance(all, prefix.length, all.length - prefix.length));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // it writes to memory
    }
    return all;
  }

  @Override
  public void close() {
    read.end();
  }
}
