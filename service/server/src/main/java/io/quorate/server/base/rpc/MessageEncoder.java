package io.quorate.server.base.rpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.grpc.LongAnswer;
import io.quorate.kv.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Writes a long response as one message of gRPC, with the same bytes as if it had been built.
public final class MessageEncoder implements PartEncoder {
  /// No response has field 15, so clients skip it.
  private static final byte PADDING_TAG = 15 << 3 | 2;

  /// The tag, and a length of five bytes.
  private static final int PADDING_HEAD_BYTES = 6;

  private record Buffer(ByteArrayOutputStream bytes, CodedOutputStream out) {}

  private @Nullable Buffer buffer;

  /// The length of the parts that were taken.
  private long taken;

  /// The positions at which the open messages end, the innermost first: now, and after the last
  /// part.
  private final Deque<Long> ends = new ArrayDeque<>();

  private Deque<Long> takenEnds = new ArrayDeque<>();

  @Override
  public boolean fits(ResponseShape response) {
    return response.length() <= Integer.MAX_VALUE;
  }

  private Buffer buffer() {
    if (buffer == null) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream(ResponseCursor.PART_BYTES);
      buffer = new Buffer(bytes, CodedOutputStream.newInstance(bytes));
    }
    return buffer;
  }

  @Override
  public void open(ResponseShape message, @Nullable FieldDescriptor field, boolean isFirst)
      throws IOException {
    int length = Math.toIntExact(message.length());
    CodedOutputStream out = buffer().out;
    if (field == null) {
      out.writeRawBytes(LongAnswer.prefix(length));
    } else {
      out.writeTag(field.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(length);
    }
    ends.push(taken + out.getTotalBytesWritten() + length);
    message.fieldsBefore().writeTo(out);
  }

  @Override
  public void add(KeyValue kv, FieldDescriptor field, boolean isFirst) throws IOException {
    buffer().out.writeMessage(field.getNumber(), ResponseMapper.keyValue(kv));
  }

  @Override
  public void close(ResponseShape message, boolean isEmpty) throws IOException {
    CodedOutputStream out = buffer().out;
    message.fieldsAfter().writeTo(out);
    if (ends.pop() != taken + out.getTotalBytesWritten()) {
      throw new IllegalStateException("a message has another length than was announced");
    }
  }

  @Override
  public byte[] takePart() throws IOException {
    Buffer full = buffer();
    buffer = null;
    full.out.flush();
    byte[] part = full.bytes.toByteArray();
    taken += part.length;
    takenEnds = new ArrayDeque<>(ends);
    return part;
  }

  /// Clients see the status of a failure only after a complete message. So the rest of each open
  /// message is an unknown field. A rest consists of whole fields, so it is never a single byte.
  @Override
  public byte[] padding() {
    buffer = null;
    while (!takenEnds.isEmpty() && takenEnds.getFirst() == taken) {
      takenEnds.removeFirst();
    }
    if (takenEnds.isEmpty()) {
      return new byte[0];
    }
    long rest = takenEnds.getFirst() - taken;
    byte[] field =
        new byte[rest > ResponseCursor.PART_BYTES + 1 ? ResponseCursor.PART_BYTES : (int) rest];
    int head = Math.min(field.length, PADDING_HEAD_BYTES);
    field[0] = PADDING_TAG;
    for (int at = 1, content = field.length - head; at < head; at++, content >>>= 7) {
      field[at] = (byte) ((content & 0x7f) | (at < head - 1 ? 0x80 : 0));
    }
    taken += field.length;
    return field;
  }
}
