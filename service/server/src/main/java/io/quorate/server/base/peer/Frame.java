package io.quorate.server.base.peer;

import io.quorate.bytes.Bytes;

/// A step of one call. A [Link] delivers frames once and in order.
///
/// @param call the number of the call on its link
record Frame(long call, Kind kind, Bytes content) {
  /// Longer messages are divided, so that calls take turns and a heartbeat waits for little.
  static final int CONTENT_BYTES_MAX = 32 << 10;

  /// The memory of a frame or message besides its content.
  static final int OVERHEAD_BYTES = 64;

  /// The ordinals are sent, so a new kind goes last.
  enum Kind {
    /// Begins a call; the content is the name of its method. The first message is the request.
    OPEN,
    /// A part of the next `MESSAGE` or `RESULT`.
    PART,
    MESSAGE,
    /// Ends the call with the callee's result.
    RESULT,
    /// The receiver has consumed half a window of messages.
    CREDIT,
    CANCEL,
    /// The callee has no handler for the method.
    UNSERVED,
    /// The callee has no memory for the request.
    OVERLOADED
  }

  int memory() {
    return OVERHEAD_BYTES + content.length();
  }
}
