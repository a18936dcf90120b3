package io.quorate.cli.operate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.Bytes;
import java.util.Arrays;

/// Text as Go prints it in quotation marks, which is the form of etcdctl.
public final class GoText {
  private static final String ESCAPED = "\u0007\b\f\n\r\t\u000b\\\"";
  private static final String LETTERS = "abfnrtv\\\"";

  private GoText() {}

  public static String quote(Bytes text) {
    byte[] bytes = text.toArray();
    StringBuilder quoted = new StringBuilder("\"");
    int next = 0;
    while (next < bytes.length) {
      int length = length(bytes[next]);
      byte[] part = Arrays.copyOfRange(bytes, next, Math.min(next + length, bytes.length));
      String character = new String(part, UTF_8);
      if (character.codePointCount(0, character.length()) == 1
          && Arrays.equals(character.getBytes(UTF_8), part)) {
        quoted.append(escaped(character.codePointAt(0)));
        next += length;
      } else {
        quoted.append("\\x%02x".formatted(bytes[next]));
        next++;
      }
    }
    return quoted.append('"').toString();
  }

  /// How many bytes a character has that begins with this one.
  private static int length(byte first) {
    return first >= 0 ? 1 : Math.clamp(Integer.numberOfLeadingZeros(~first << 24), 1, 4);
  }

  private static String escaped(int character) {
    int known = ESCAPED.indexOf(character);
    if (known >= 0) {
      return "\\" + LETTERS.charAt(known);
    } else if (character < ' ' || character == 0x7f) {
      return "\\x%02x".formatted(character);
    } else if (isPrinted(character)) {
      return Character.toString(character);
    }
    return (character < 0x10000 ? "\\u%04x" : "\\U%08x").formatted(character);
  }

  private static boolean isPrinted(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.SPACE_SEPARATOR -> character == ' ';
      default -> true;
    };
  }
}
