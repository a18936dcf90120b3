package io.quorate.bytes;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Shows keys, which can be any bytes, in logs and reports.
public final class KeyText {
  private static final HexFormat HEX = HexFormat.of().withPrefix("\\x");

  private KeyText() {}

  /// Returns one printable word, which differs for different keys. Spaces, backslashes,
  /// [ControlCharacters] and bytes that are not UTF-8 become `\xNN`.
  public static String escape(byte[] key) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer unread = ByteBuffer.wrap(key);
    CharBuffer decoded = CharBuffer.allocate(key.length);
    StringBuilder text = new StringBuilder();
    while (unread.hasRemaining()) {
      boolean isMalformed = decoder.decode(unread, decoded.clear(), true).isError();
      decoded.flip().codePoints().forEach(each -> append(each, text));
      if (isMalformed) {
        HEX.formatHex(text, new byte[] {unread.get()});
      }
    }
    return text.toString();
  }

  private static void append(int codePoint, StringBuilder text) {
    if (codePoint == ' ' || codePoint == '\\' || ControlCharacters.isEscaped(codePoint)) {
      HEX.formatHex(text, Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
    } else {
      text.appendCodePoint(codePoint);
    }
  }
}
