package io.quorate.server.base.rpc;

import io.quorate.grpc.LongAnswer;
import org.jspecify.annotations.Nullable;

/// Receives the single answer to a unary call. It is answered or fails, once, from any thread.
public interface Reply<A> extends OpenCall {
  void answer(A answer);

  /// The size of a response with keys up to which building it at once is cheaper than parts.
  default int shortBytesMax() {
    return ResponseCursor.PART_BYTES;
  }

  /// An encoder for the format of this transport; null if it takes only whole messages.
  default @Nullable PartEncoder newPartEncoder() {
    return null;
  }

  /// Sends an answer that is encoded by the [encoder][#newPartEncoder] of this transport, and
  /// closes it in the end.
  default void answerInParts(LongAnswer answer) {
    throw new UnsupportedOperationException("this transport takes only whole messages");
  }
}
