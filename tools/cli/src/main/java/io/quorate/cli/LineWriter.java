package io.quorate.cli;

import io.quorate.bytes.ControlCharacters;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.stream.Stream;

/// Prints lines and escapes control characters in all values ([ControlCharacters]), so external
/// text cannot end a line or control the terminal. Only `println` and line breaks in formats end a
/// line. Tabs at the beginning of a text stay, since stack traces use them.
public final class LineWriter extends PrintWriter {
  public LineWriter(Writer out) {
    super(out, true);
  }

  @Override
  public void write(String text, int offset, int length) {
    int end = offset + length;
    int begin = offset;
    while (begin < end && text.charAt(begin) == '\t') {
      begin++;
    }
    writeAsIs(text.substring(offset, begin));
    writeAsIs(ControlCharacters.escape(text.substring(begin, end)));
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length));
  }

  @Override
  public void write(int character) {
    writeAsIs(ControlCharacters.escape(String.valueOf((char) character)));
  }

  /// Escapes the values, but not the format itself.
  @Override
  public PrintWriter format(String format, Object... values) {
    writeAsIs(format.formatted(Stream.of(values).map(LineWriter::escaped).toArray()));
    flush();
    return this;
  }

  private static Object escaped(Object value) {
    return value instanceof Number || value instanceof Boolean
        ? value
        : ControlCharacters.escape(String.valueOf(value));
  }

  private void writeAsIs(String text) {
    super.write(text, 0, text.length());
  }
}
