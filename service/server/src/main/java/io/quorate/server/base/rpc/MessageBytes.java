package io.quorate.server.base.rpc;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Converts the bytes of a message without copying them: neither side ever changes its array.
final class MessageBytes extends ByteOutput {
  private Bytes found = Bytes.EMPTY;

  private MessageBytes() {}

  static Bytes of(ByteString string) {
    if (string.isEmpty()) {
      return Bytes.EMPTY;
    }
    MessageBytes output = new MessageBytes();
    try {
      UnsafeByteOperations.unsafeWriteTo(string, output);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // it writes to memory
    }
    // A string of several pieces or outside of the heap has no array of its own.
    return output.found.length() == string.size() ? output.found : Bytes.wrap(string.toByteArray());
  }

  /// Gets an array that the string keeps.
  @Override
  public void writeLazy(byte[] array, int offset, int length) {
    found = Bytes.wrap(array, offset, length);
  }

  @Override
  public void write(byte value) {}

  @Override
  public void write(byte[] array, int offset, int length) {}

  @Override
  public void write(ByteBuffer buffer) {}

  @Override
  public void writeLazy(ByteBuffer buffer) {}
}
