package io.quorate.grpc;

import io.grpc.Status;
import io.quorate.memory.Account;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// An answer that is encoded part by part, as fast as the client takes it. A handler sends it in
/// place of a message, if [CallConnection#takesLongAnswers], and then ends the call as usual.
public interface LongAnswer {
  /// The length of what begins each message.
  int PREFIX_BYTES = RequestFrames.PREFIX_BYTES;

  /// What begins a message of this length.
  static byte[] prefix(int length) {
    return ByteBuffer.allocate(PREFIX_BYTES).put((byte) 0).putInt(length).array();
  }

  /// The memory that it holds until it is closed, besides its parts.
  long memory();

  /// Whether other answers wait for the memory of its parts. Otherwise a part is charged to the
  /// client's connection at once.
  default boolean takesTurns() {
    return true;
  }

  /// A piece of the encoded answer.
  ///
  /// @param reservation holds the memory of the bytes; the receiver of the part has to close it
  record Part(ByteBuffer bytes, Account reservation, boolean isLast) {}

  /// Encodes the next part when there is memory for it. Must not block, and is not called again
  /// before it has a result.
  ///
  /// @param part gets a part that is not empty. For gRPC, it has messages with their prefixes, or a
  ///   piece of them
  void next(Consumer<Part> part, Consumer<Status> failed);

  /// No further part is needed.
  void close();
}
