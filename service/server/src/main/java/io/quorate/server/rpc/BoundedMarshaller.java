package io.quorate.server.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.quorate.grpc.LimitedRequests;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Parses requests, but not those that would take too much memory. The port refuses those that are
/// too long.
///
/// An element of a message can be encoded in two bytes but becomes a Java object of many more.
/// Therefore the elements of a long message are counted before it is parsed.
///
/// @param usual the normal parser
/// @param messageBytesMax limit for the length of a message
/// @param bytesMax limit for the estimated memory of a parsed message
record BoundedMarshaller<Q>(Marshaller<Q> usual, int messageBytesMax, long bytesMax)
    implements Marshaller<BoundedMarshaller.Parsed<Q>>, LimitedRequests {
  /// Upper bound for the memory of one element, not counting its content.
  static final int PART_BYTES = 64;

  /// Shorter messages are parsed without counting, since they can never take too much memory.
  private static final int SHORT = 64 << 10;

  /// What became of a request.
  sealed interface Parsed<Q> {
    record Request<Q>(Q message) implements Parsed<Q> {}

    record Refused<Q>(Status reason) implements Parsed<Q> {}
  }

  @Override
  public InputStream stream(Parsed<Q> message) {
    throw new UnsupportedOperationException("requests are only parsed, not written");
  }

  @Override
  public Parsed<Q> parse(InputStream stream) {
    try {
      if ((stream instanceof KnownLength && stream.available() < SHORT)
          || !(usual instanceof PrototypeMarshaller<Q> known)
          || !(known.getMessagePrototype() instanceof Message prototype)) {
        return new Parsed.Request<>(usual.parse(stream));
      }
      byte[] message = stream.readAllBytes();

      CodedInputStream parts = CodedInputStream.newInstance(message);
      parts.setRecursionLimit(UnaryMethod.NESTED_MESSAGES_MAX);
      return countParts(parts, prototype.getDescriptorForType(), 0) * PART_BYTES > bytesMax
          ? new Parsed.Refused<>(Errors.TOO_MUCH_TO_READ)
          : new Parsed.Request<>(usual.parse(new ByteArrayInputStream(message)));
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("Invalid protobuf byte sequence")
          .withCause(e)
          .asRuntimeException();
    }
  }

  /// Counts strings, byte strings and messages, including nested ones.
  private static long countParts(CodedInputStream in, Descriptor type, int depth)
      throws IOException {
    long count = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        var _ = in.skipField(tag);
      } else {
        count++;
        int length = in.readRawVarint32();
        if (field != null
            && field.getType() == FieldDescriptor.Type.MESSAGE
            && depth < UnaryMethod.NESTED_MESSAGES_MAX) {
          int outer = in.pushLimit(length);
          count += countParts(in, field.getMessageType(), depth + 1);
          in.popLimit(outer);
        } else {
          in.skipRawBytes(length);
        }
      }
    }
    return count;
  }
}
