package io.quorate.server.base.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.quorate.grpc.RefusedRequestException;
import java.io.IOException;
import java.util.function.Supplier;

/// Parses the requests of a method, from clients and from members that forward them. It skips
/// unknown fields, and charges the memory of a message before it allocates it. Thread-safe.
public final class RequestParser<Q> {
  /// Limit for the nesting of messages in a request. etcd allows txns to be nested as deep as
  /// `--max-txn-ops`, and each level takes two messages. The default of protocol buffers is 100
  /// messages.
  public static final int NESTED_MESSAGES_MAX = 600;

  /// About the memory of an element of a message, without its content. A service converts it to an
  /// object of the same size.
  private static final int ELEMENT_BYTES = 64;

  private static final Status TOO_LONG =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "quorate: not enough memory to read a request that is so long; send less, or raise the"
              + " server's QUORATE_MEMORY");

  /// Limits for the memory of one request.
  ///
  /// @param elementBytesMax for its elements, without their content
  /// @param bytesMax for all that is allocated while it is parsed
  public record Limits(long elementBytesMax, long bytesMax) {
    public static final Limits NONE = new Limits(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /// The account of a request.
  @FunctionalInterface
  public interface Memory {
    /// Sets what the request takes. Returns false if there is no room for that.
    boolean charge(long bytes);
  }

  private final Parser<? extends Message> parser;
  private final RequestShape shape;
  private final Limits limits;
  private final Supplier<Status> overloaded;

  /// @param overloaded the error for a request that finds no room
  public RequestParser(MethodDescriptor<Q, ?> method, Limits limits, Supplier<Status> overloaded) {
    Message prototype = prototype(method);
    this.parser = DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
    this.shape = RequestShape.of(prototype.getDescriptorForType());
    this.limits = limits;
    this.overloaded = overloaded;
  }

  /// The empty request of a method.
  public static Message prototype(MethodDescriptor<?, ?> method) {
    if (method.getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
        && marshaller.getMessagePrototype() instanceof Message prototype) {
      return prototype;
    }
    throw new IllegalArgumentException("request type is not a protocol buffer message: " + method);
  }

  /// Parses the beginning of a buffer. The request does not refer to the buffer.
  ///
  /// @param bufferBytes what is charged for the buffer meanwhile
  /// @throws RefusedRequestException if the request would take too much memory
  /// @throws io.grpc.StatusRuntimeException if it is malformed
  @SuppressWarnings("unchecked") // the prototype has the type of the request
  public Q parse(byte[] buffer, int length, long bufferBytes, Memory memory) {
    try {
      long parsedBytes = length;
      long temporaryBytes = bufferBytes;
      if (!shape.isFlat()) {
        RequestShape.Content content = shape.count(input(buffer, length));
        if (content.elements * ELEMENT_BYTES > limits.elementBytesMax) {
          throw new RefusedRequestException(Errors.TOO_MUCH_TO_READ);
        }
        // A character can take two bytes, and the decoder of UTF-8 copies its result.
        parsedBytes += 2 * ELEMENT_BYTES * content.elements + content.textBytes;
        temporaryBytes += 2 * content.textBytes;
      }
      charge(memory, parsedBytes + temporaryBytes);
      CodedInputStream in = input(buffer, length);
      Message request = parser.parseFrom(in);
      in.checkLastTagWas(0);
      charge(memory, parsedBytes + QueueKeys.bytesFor(request));
      return (Q) request;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  /// @throws RefusedRequestException if there is no room
  void charge(Memory memory, long bytes) {
    if (bytes > limits.bytesMax) {
      throw new RefusedRequestException(TOO_LONG);
    }
    if (!memory.charge(bytes)) {
      throw new RefusedRequestException(overloaded.get());
    }
  }

  static RuntimeException malformed(IOException cause) {
    return Status.INTERNAL
        .withDescription("Invalid protobuf byte sequence")
        .withCause(cause)
        .asRuntimeException();
  }

  private static CodedInputStream input(byte[] buffer, int length) {
    CodedInputStream in = CodedInputStream.newInstance(buffer, 0, length);
    in.setRecursionLimit(NESTED_MESSAGES_MAX);
    return in;
  }
}
