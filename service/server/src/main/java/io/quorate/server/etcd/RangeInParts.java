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
import io.quorate.kv.ResponseSize;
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
import org.jspecify.annotations.Nullable;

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

  private static final byte COUNT_TAG = RangeResponse.COUNT_FIELD_NUMBER << 3;

  private final LongRead read;
  private final ResponseHeader header;
  private final Executor threads;
  private final int count;

  /// The length of the only message; -1 for a stream.
  private final int length;

  /// The index of the next element; -1 after the last part.
  private int next;

  /// What is missing of the only message, once that has begun.
  private int missing;

  /// Why the message cannot be completed.
  private @Nullable Status failure;

  private RangeInParts(
      LongRead read, KvResponse.Range result, ResponseHeader header, Executor threads, int length) {
    this.read = read;
    this.header = header;
    this.threads = threads;
    this.count = result.kvs().size();
    this.length = length;
    read.keep(result);
  }

  /// Whether the parts need much less memory than the whole answer. Not so for many small keys.
  static boolean savesMemory(KvResponse.Range result) {
    return ResponseSize.exceeds(result, 4L * ELEMENT_BYTES * result.kvs().size());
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
    OpenCall call =
        status -> {
          failure = status;
          if (missing > 0) {
            part.accept(padding());
          } else {
            failed.accept(status);
          }
        };
    if (failure != null) {
      call.fail(failure);
    } else {
      call.answerBy(threads, () -> part.accept(next < 0 ? new byte[0] : nextPart()));
    }
  }

  /// Clients see the status of a failure only after a complete message. So its rest repeats the
  /// field `count`, which takes two bytes, or three if it begins with a needless one.
  private byte[] padding() {
    byte[] bytes = new byte[missing > PART_BYTES + 1 ? PART_BYTES : missing];
    int odd = bytes.length % 2;
    for (int at = odd; at < bytes.length; at += 2) {
      bytes[at] = COUNT_TAG;
    }
    if (odd == 1) {
      bytes[0] = COUNT_TAG;
      bytes[1] = (byte) 0x80;
    }
    missing -= bytes.length;
    return bytes;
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
      RangeResponse piece = part.build();
      byte[] bytes = encode(isFirst ? LongAnswer.prefix(length) : new byte[0], piece);
      missing = (isFirst ? length : missing) - piece.getSerializedSize();
      return bytes;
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
