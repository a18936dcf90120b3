package io.quorate.cli;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.ControlCharacters;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Prints keys and values: byte for byte into a file or a pipe, and as escaped text to a terminal,
/// which their control characters could manipulate.
public final class ValueWriter implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;

  private final OutputStream out;
  private final boolean terminal;

  ValueWriter(StandardOutput output) {
    this.out = new BufferedOutputStream(output.bytes(), BUFFER_BYTES);
    this.terminal = output.isTerminal();
  }

  /// Prints a key or value, and ends the line.
  public void println(Bytes value) {
    write(terminal ? Bytes.utf8(ControlCharacters.escape(value.toUtf8())) : value);
    write(Bytes.wrap(new byte[] {'\n'}));
  }

  /// Prints a value that is the whole output, so that a file has exactly its bytes. A terminal
  /// still gets a whole line.
  public void printOnly(Bytes value) {
    if (terminal) {
      println(value);
    } else {
      write(value);
    }
  }

  private void write(Bytes bytes) {
    try {
      out.write(bytes.toArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Writes what is still in the buffer.
  @Override
  public void close() {
    try {
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
