package io.quorate.server.port.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Reads JSON (RFC 8259) from UTF-8 bytes, value by value. It does not build a tree, so it needs
/// little memory in addition to the text. Jackson's parser would allocate four times the length of
/// a string, more than the memory budget counts, and accepts only one alphabet of base64 at a time.
///
/// Objects and arrays are read in loops:
///
/// ```java
/// for (boolean more = json.begin('{'); more; more = json.next('}')) {
///   String name = json.name();
///   ... // read or skip the value
/// }
/// ```
final class JsonReader {
  /// The text is not valid JSON, or a value is not of the expected type.
  static final class MalformedJsonException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedJsonException(String message) {
      super(message);
    }
  }

  private static final int HEX = 16;
  private static final int HEX_DIGITS = 4;
  private static final int FIRST_NOT_ASCII = 128;

  private final byte[] text;
  private final int depthMax;
  private int at;
  private int depth;

  /// @param text modified while it is read, see [#base64]
  /// @param depthMax largest nesting depth of objects and arrays
  JsonReader(byte[] text, int depthMax) {
    this.text = text;
    this.depthMax = depthMax;
  }

  /// Enters an object or array. Returns whether it has a first member.
  ///
  /// @param open `{` or `[`
  boolean begin(char open) throws MalformedJsonException {
    if (peek() != open) {
      throw malformed("expected " + open);
    }
    at++;
    depth++;
    if (depth > depthMax) {
      throw malformed("more than %d nested objects and arrays".formatted(depthMax));
    }
    if (peek() != closing(open)) {
      return true;
    }
    at++;
    depth--;
    return false;
  }

  /// Returns whether another member follows in the current object or array, and leaves it if not.
  ///
  /// @param close `}` or `]`
  boolean next(char close) throws MalformedJsonException {
    int found = peek();
    if (found != ',' && found != close) {
      throw malformed("expected a comma or " + close);
    }
    at++;
    if (found == close) {
      depth--;
    }
    return found == ',';
  }

  private static char closing(char open) {
    return open == '{' ? '}' : ']';
  }

  /// Reads the name of an object's next member.
  String name() throws MalformedJsonException {
    String name = string();
    if (peek() != ':') {
      throw malformed("expected a colon");
    }
    at++;
    return name;
  }

  /// Returns the first byte of the next value, which determines its type, or -1 at the end.
  int peek() {
    while (at < text.length && isBlank(text[at])) {
      at++;
    }
    return at < text.length ? text[at] : -1;
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t';
  }

  /// Reads `null` if it is the next value.
  boolean readNull() throws MalformedJsonException {
    if (peek() != 'n') {
      return false;
    }
    if (!literal().equals("null")) {
      throw malformed("expected a value");
    }
    return true;
  }

  /// Reads a string.
  String string() throws MalformedJsonException {
    int from = beginString();
    int end = from;
    while (end < text.length && text[end] != '"' && text[end] != '\\') {
      end++;
    }
    if (end < text.length && text[end] == '"') {
      at = end + 1;
      return new String(text, from, end - from, StandardCharsets.UTF_8);
    }
    return unescaped(from);
  }

  private int beginString() throws MalformedJsonException {
    if (peek() != '"') {
      throw malformed("expected a string");
    }
    return at + 1;
  }

  private String unescaped(int from) throws MalformedJsonException {
    StringBuilder all = new StringBuilder();
    int begin = from;
    for (int i = from; i < text.length; i++) {
      if (text[i] == '"') {
        at = i + 1;
        return all.append(new String(text, begin, i - begin, StandardCharsets.UTF_8)).toString();
      }
      if (text[i] == '\\') {
        all.append(new String(text, begin, i - begin, StandardCharsets.UTF_8));
        at = i + 1;
        all.append(escaped());
        begin = at;
        i = at - 1;
      }
    }
    at = text.length;
    throw malformed("unterminated string");
  }

  /// Reads what follows a backslash.
  private char escaped() throws MalformedJsonException {
    int letter = at < text.length ? text[at++] : -1;
    return switch (letter) {
      case '"', '\\', '/' -> (char) letter;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> unicode();
      default -> throw malformed("an unknown escape sequence");
    };
  }

  private char unicode() throws MalformedJsonException {
    int code = 0;
    for (int i = 0; i < HEX_DIGITS; i++) {
      int digit = at < text.length ? Character.digit(text[at++], HEX) : -1;
      if (digit < 0) {
        throw malformed("an unknown escape sequence");
      }
      code = code * HEX + digit;
    }
    return (char) code;
  }

  /// Reads a base64 string in either alphabet, with or without padding. As in Go, it may contain
  /// line breaks, which many encoders write. Escape sequences are replaced in place, without a
  /// copy, because most of a large request is base64.
  ByteBuffer base64() throws MalformedJsonException {
    int from = beginString();
    int end = from;
    boolean forUrls = false;
    at = from;
    while (at < text.length && text[at] != '"') {
      int letter = text[at++];
      if (letter == '\\') {
        letter = escaped();
        if (letter == '\n' || letter == '\r') {
          continue;
        }
        if (letter >= FIRST_NOT_ASCII) {
          throw malformed("invalid base64");
        }
      }
      forUrls |= letter == '-' || letter == '_';
      text[end++] = (byte) letter;
    }
    if (at == text.length) {
      throw malformed("unterminated string");
    }
    at++;
    try {
      return (forUrls ? Base64.getUrlDecoder() : Base64.getDecoder())
          .decode(ByteBuffer.wrap(text, from, end - from));
    } catch (IllegalArgumentException e) {
      throw malformed("invalid base64: " + e.getMessage());
    }
  }

  /// Reads a number, `true` or `false` as text. The value may be quoted, as protocol buffers do for
  /// 64-bit numbers.
  String scalar() throws MalformedJsonException {
    return peek() == '"' ? string() : literal();
  }

  private String literal() throws MalformedJsonException {
    int from = at;
    while (at < text.length && isOfLiteral(text[at])) {
      at++;
    }
    if (at == from) {
      throw malformed("expected a value");
    }
    return new String(text, from, at - from, StandardCharsets.US_ASCII);
  }

  private static boolean isOfLiteral(byte b) {
    return (b >= '0' && b <= '9')
        || (b >= 'a' && b <= 'z')
        || b == 'E'
        || b == '-'
        || b == '+'
        || b == '.';
  }

  /// Reads a value of any type and ignores it.
  void skip() throws MalformedJsonException {
    switch (peek()) {
      case '{' -> {
        for (boolean more = begin('{'); more; more = next('}')) {
          var _ = name();
          skip();
        }
      }
      case '[' -> {
        for (boolean more = begin('['); more; more = next(']')) {
          skip();
        }
      }
      case '"' -> {
        var _ = string();
      }
      default -> {
        String literal = literal();
        if (!literal.matches("null|true|false|-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?")) {
          throw malformed("expected a value");
        }
      }
    }
  }

  /// Creates an exception that contains the current position.
  MalformedJsonException malformed(String complaint) {
    return new MalformedJsonException("invalid JSON at byte %d: %s".formatted(at, complaint));
  }
}
