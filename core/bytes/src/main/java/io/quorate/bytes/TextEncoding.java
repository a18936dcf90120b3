package io.quorate.bytes;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes files that people have written: in UTF-8, or in UTF-16 with a byte-order mark, as some
/// editors and shells of Windows save them.
public final class TextEncoding {
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private TextEncoding() {}

  /// The text of a file, without its byte-order mark.
  ///
  /// @throws IllegalArgumentException with the line and advice, if it is not text
  public static String decode(byte[] bytes) {
    Charset charset = charset(bytes);
    CharBuffer text = CharBuffer.allocate(bytes.length);
    boolean malformed = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
    String decoded = text.flip().toString();
    int zero = decoded.indexOf('\0');
    if (malformed || zero >= 0) {
      String before = zero < 0 ? decoded : decoded.substring(0, zero);
      throw new IllegalArgumentException(
          "line %d: not text in %s: save the file as UTF-8"
              .formatted(1 + before.chars().filter(each -> each == '\n').count(), charset));
    }
    return decoded.startsWith(BYTE_ORDER_MARK) ? decoded.substring(1) : decoded;
  }

  private static Charset charset(byte[] bytes) {
    if (bytes.length >= 2) {
      int mark = (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
      if (mark == 0xfeff) {
        return StandardCharsets.UTF_16BE;
      } else if (mark == 0xfffe) {
        return StandardCharsets.UTF_16LE;
      }
    }
    return StandardCharsets.UTF_8;
  }
}
