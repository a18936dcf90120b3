package io.quorate.server.base.rpc;

import java.util.List;

/// Sends the answers of one call. Used by one thread at a time. The methods do not throw: if an
/// answer cannot be sent, the call ends as if the client had cancelled it.
public interface Answers<A> extends OpenCall {
  /// Whether the client has read nearly everything. When it has again, [Requests#ready] is called.
  boolean isReady();

  /// Whether so much more can be sent without any connection being closed soon for lack of memory.
  default boolean hasRoomFor(long bytes) {
    return true;
  }

  /// Whether all clients together use more memory than they may.
  default boolean isMemoryExceeded() {
    return false;
  }

  /// See [io.quorate.grpc.CallConnection#hold].
  default boolean hold(long bytes, boolean isAssured) {
    return true;
  }

  void send(A answer);

  /// Sends answers in their order, at less cost than one by one.
  default void sendAll(List<A> answers) {
    answers.forEach(this::send);
  }

  /// Ends the call with success.
  void end();
}
