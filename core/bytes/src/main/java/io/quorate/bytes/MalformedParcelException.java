package io.quorate.bytes;

/// The bytes are not a [Parcel], or a corrupt one.
public final class MalformedParcelException extends Exception {
  private static final long serialVersionUID = 1;

  MalformedParcelException(String message) {
    super(message);
  }
}
