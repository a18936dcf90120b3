package io.quorate.server.rpc;

/// Receives the single answer to a unary call. It is answered or fails, once, from any thread.
public interface Reply<A> extends OpenCall {
  void answer(A answer);

  /// Sends an answer for which [#bytesToAnswer] were reserved. May take a while. When the method
  /// returns, the message may be discarded; the encoded data still counts as memory of the client's
  /// connection.
  default void answerLarge(A answer) {
    answer(answer);
  }
}
