package io.quorate.server.call;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Is told how a call goes, each time before its client is. Called on any thread.
public interface CallListener {
  /// The call has a result. If its client has cancelled it, this may follow [#onEnd], or never
  /// come.
  ///
  /// @param response null after an error, for a stream, and if the response is sent in parts
  default void onResult(Status status, @Nullable Object response) {}

  /// A request of a stream has arrived.
  default void onReceived(long bytes) {}

  /// A message, or a part of a long one, is sent to the client.
  default void onSent(long bytes) {}

  /// Nothing more is sent. Called once.
  default void onEnd(Status status) {}
}
