package io.quorate.server.port.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.ClientAddress;
import io.quorate.grpc.LongAnswer;
import java.util.Optional;
import java.util.function.Consumer;

/// Receives the single response to a request. From then on, the response counts as memory of its
/// connection. Thread-safe.
@FunctionalInterface
public interface Responder extends Consumer<Response> {
  /// Begins a successful response in JSON whose parts follow.
  ///
  /// @param onReady called when the client is ready for more after it was not
  /// @param onClose called when the client has closed the connection
  default ResponseStream stream(Runnable onReady, Runnable onClose) {
    throw new UnsupportedOperationException("this connection has no streams");
  }

  /// Sets what adds further headers, when the response begins.
  default void addHeaders(Consumer<HttpHeaders> source) {}

  /// Whether [#sendInParts] is possible.
  default boolean takesLongAnswers() {
    return false;
  }

  /// Sends a successful response in JSON as fast as the client takes it, and closes it in the end.
  default void sendInParts(LongAnswer answer) {
    throw new UnsupportedOperationException("this connection takes only whole responses");
  }

  /// Reads on in a request that was not complete.
  ///
  /// @param next receives the objects that follow; empty at the end of the request
  default void readOn(Consumer<Optional<Bytes>> next) {
    next.accept(Optional.empty());
  }

  /// Sets what happens if the client closes the connection before it has the response. For requests
  /// that may wait long: without this nobody notices.
  default void onClose(Runnable action) {}

  /// See [io.quorate.grpc.CallConnection#hold].
  default boolean hold(long bytes, boolean isAssured) {
    return true;
  }

  /// Charges memory for the parsed request until the response is sent, if there is room.
  default boolean claim(long bytes) {
    return true;
  }

  /// See [ClientAddress].
  default String clientAddress() {
    return ClientAddress.LOCAL;
  }

  /// See [io.quorate.server.base.rpc.OpenCall#assignTo].
  default void assignTo(String keyspace) {}

  /// The same object for all requests of a connection.
  default Object connection() {
    return this;
  }

  /// See [io.quorate.server.base.rpc.OpenCall#drop].
  default void drop() {}

  /// Whether the connection is known to be closed, so that no response is needed.
  default boolean isClosed() {
    return false;
  }
}
