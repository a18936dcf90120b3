package io.quorate.server.base.rpc;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerMethodDefinition;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.grpc.CallConnection;
import io.quorate.grpc.LimitedRequests;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/// Reads the requests of a gRPC method for its [RequestParser], and charges them to their call. The
/// port refuses those that are too long.
///
/// An event loop parses one message at a time, so the buffer for an ordinary one is not charged.
/// Therefore a single request may take nearly the whole account.
///
/// @param messageBytesMax limit for the length of a message
/// @param freeBufferBytes the length of the longest ordinary message
public record BoundedMarshaller<Q>(
    RequestParser<Q> parser, int messageBytesMax, int freeBufferBytes)
    implements Marshaller<Q>, LimitedRequests {
  private static final int SHORT_BYTES = 64 << 10;

  /// Each event loop reads short messages into its own buffer.
  private static final ThreadLocal<byte[]> SHORT_BUFFER =
      ThreadLocal.withInitial(() -> new byte[SHORT_BYTES]);

  /// The same method with this marshaller.
  ///
  /// @param requestBytesMax the value of `--max-request-bytes`
  public static <Q, A> ServerMethodDefinition<Q, A> around(
      ServerMethodDefinition<Q, A> definition, int requestBytesMax, RequestParser<Q> parser) {
    MethodDescriptor<Q, A> method = definition.getMethodDescriptor();
    int ordinary = RequestLimits.messageBytesMax(requestBytesMax);
    int longest =
        TransactionsGrpc.SERVICE_NAME.equals(method.getServiceName())
            ? RequestLimits.transactionBytesMax(requestBytesMax)
            : ordinary;
    Marshaller<Q> requests = new BoundedMarshaller<>(parser, longest, ordinary);
    return ServerMethodDefinition.create(
        method.toBuilder(requests, method.getResponseMarshaller()).build(),
        definition.getServerCallHandler());
  }

  @Override
  public InputStream stream(Q message) {
    throw new UnsupportedOperationException("requests are only parsed, not written");
  }

  @Override
  public Q parse(InputStream stream) {
    RequestParser.Memory memory = CallConnection.KEY.get()::chargeRequest;
    try {
      return stream instanceof KnownLength
          ? parse(stream, stream.available(), memory)
          : parseCompressed(stream, memory);
    } catch (IOException e) {
      throw RequestParser.malformed(e);
    }
  }

  private Q parse(InputStream stream, int length, RequestParser.Memory memory) throws IOException {
    if (length <= SHORT_BYTES) {
      byte[] buffer = SHORT_BUFFER.get();
      return parser.parse(buffer, stream.readNBytes(buffer, 0, length), 0, memory);
    }
    parser.charge(memory, length + chargeOfBuffer(length));
    byte[] buffer = new byte[length];
    int read = stream.readNBytes(buffer, 0, length);
    stream.close(); // frees its copy before the parser makes another one
    return parser.parse(buffer, read, chargeOfBuffer(length), memory);
  }

  /// The stream fails when it has returned more than the longest message.
  private Q parseCompressed(InputStream stream, RequestParser.Memory memory) throws IOException {
    byte[] buffer = SHORT_BUFFER.get();
    int length = stream.readNBytes(buffer, 0, buffer.length);
    while (length == buffer.length) {
      int capacity = Math.toIntExact(Math.min(2L * length, messageBytesMax + 1L));
      parser.charge(memory, length + chargeOfBuffer(capacity));
      buffer = Arrays.copyOf(buffer, capacity);
      length += stream.readNBytes(buffer, length, capacity - length);
    }
    return parser.parse(buffer, length, chargeOfBuffer(buffer.length), memory);
  }

  private long chargeOfBuffer(int length) {
    return Math.max(0, length - freeBufferBytes);
  }
}
