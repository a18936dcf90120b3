package io.quorate.server.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.bytes.ControlCharacters;

/// An entry of a call's metadata has an invalid value.
public final class InvalidMetadataException extends Exception {
  private static final long serialVersionUID = 1;

  InvalidMetadataException(Metadata.Key<String> key, String value, String allowed) {
    this(
        "quorate: %s is '%s', but must be %s"
            .formatted(key.name(), ControlCharacters.escape(value), allowed));
  }

  InvalidMetadataException(String message) {
    super(message);
  }

  public Status status() {
    return Status.INVALID_ARGUMENT.withDescription(getMessage());
  }
}
