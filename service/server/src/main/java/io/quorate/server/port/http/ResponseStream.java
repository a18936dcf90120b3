package io.quorate.server.port.http;

import io.quorate.bytes.Bytes;

/// The body of a response that is sent while it is created. Thread-safe.
interface ResponseStream {
  /// Whether the client has received nearly everything.
  boolean isReady();

  /// Sends a part immediately.
  void send(Bytes part);

  /// Ends the response.
  void end();
}
