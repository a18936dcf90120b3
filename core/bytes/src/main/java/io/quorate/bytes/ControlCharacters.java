package io.quorate.bytes;

/// Escapes characters that could manipulate the log or the terminal that a text is written to: a
/// line break that fakes a log line, a sequence that moves the cursor, a mark that reverses the
/// writing direction.
///
/// Names, keys, addresses and certificates come from outside. Code that writes a line calls
/// [#escape] once for the whole text.
public final class ControlCharacters {
  private ControlCharacters() {}

  /// Escapes control characters, line and paragraph separators, bidirectional controls and unpaired
  /// surrogates as `\n`, `\r`, `\t` or `\u001b`. All other characters stay, whatever their script.
  ///
  /// JSON and Java read an escaped character as the original one, so the meaning of JSON does not
  /// change. Backslashes stay, so escaping twice has no further effect.
  public static String escape(String text) {
    if (text.codePoints().noneMatch(ControlCharacters::isEscaped)) {
      return text;
    }
    StringBuilder escaped = new StringBuilder(text.length() + 16);
    text.codePoints()
        .forEach(each -> {
          if (isEscaped(each)) {
            append((char) each, escaped);
          } else {
            escaped.appendCodePoint(each);
          }
        });
    return escaped.toString();
  }

  private static void append(char control, StringBuilder text) {
    switch (control) {
      case '\n' -> text.append("\\n");
      case '\r' -> text.append("\\r");
      case '\t' -> text.append("\\t");
      default -> text.append("\\u%04x".formatted((int) control));
    }
  }

  /// All escaped characters are below U+10000.
  static boolean isEscaped(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          true;
      case Character.FORMAT -> isDirection(codePoint);
      default -> false;
    };
  }

  /// Unicode's property `Bidi_Control`, which Java does not provide.
  private static boolean isDirection(int codePoint) {
    return codePoint == 0x061c
        || (codePoint >= 0x200e && codePoint <= 0x200f)
        || (codePoint >= 0x202a && codePoint <= 0x202e)
        || (codePoint >= 0x2066 && codePoint <= 0x2069);
  }
}
