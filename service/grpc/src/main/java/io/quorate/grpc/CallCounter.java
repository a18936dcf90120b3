package io.quorate.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Consumer;

/// Counts calls and their messages, for metrics. Thread-safe.
public interface CallCounter {
  /// Counts a call that begins.
  OfMethod started(MethodDescriptor<?, ?> method);

  /// Returns what counts the calls of one connection by its kind of client.
  ///
  /// @param headers of the connection's first call
  Consumer<MethodDescriptor<?, ?>> ofClient(Metadata headers);

  /// Counts the bytes of a request.
  void received(long bytes);

  /// Counts the bytes of an answer.
  void sent(long bytes);

  /// The counters of one method.
  interface OfMethod {
    /// Counts a request.
    void received();

    /// Counts an answer.
    void sent();

    /// Counts a finished call.
    ///
    /// @param took in nanoseconds
    void handled(Status status, long took);
  }
}
