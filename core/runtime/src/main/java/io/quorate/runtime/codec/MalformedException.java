package io.quorate.runtime.codec;

/// The bytes match their checksum but cannot be decoded: they come from an unknown version, or
/// there is a bug.
public final class MalformedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MalformedException(String message) {
    super(message);
  }
}
