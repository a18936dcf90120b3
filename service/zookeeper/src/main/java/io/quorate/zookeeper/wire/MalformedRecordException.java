package io.quorate.zookeeper.wire;

import java.io.IOException;

/// A frame ends too early, or contains an impossible length.
public final class MalformedRecordException extends IOException {
  private static final long serialVersionUID = 1;

  MalformedRecordException(String message) {
    super(message);
  }
}
