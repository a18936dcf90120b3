package io.quorate.histories;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;

/// Files in UTF-8, whatever their encoding. Some programs write a byte-order mark, and PowerShell
/// redirects output as UTF-16.
final class Utf8 {
  private static final int MARK_LENGTH = 4;

  private Utf8() {}

  /// The text of a file in UTF-8, without a byte-order mark. Text without a mark is UTF-8, or
  /// UTF-16 if one of its first two bytes is 0. The file may be compressed by gzip.
  static BufferedInputStream of(InputStream file) throws IOException {
    BufferedInputStream in = new BufferedInputStream(file, 1 << 16);
    in.mark(MARK_LENGTH);
    int first = in.read();
    int second = in.read();
    int third = in.read();
    in.reset();
    if (first == 0x1F && second == 0x8B) {
      return of(new GZIPInputStream(in, 1 << 16));
    } else if (first == 0xEF && second == 0xBB && third == 0xBF) {
      in.skipNBytes(3);
    } else if (first == 0xFF && second == 0xFE) {
      in.skipNBytes(2);
      return transcoded(in, StandardCharsets.UTF_16LE);
    } else if (first == 0xFE && second == 0xFF) {
      in.skipNBytes(2);
      return transcoded(in, StandardCharsets.UTF_16BE);
    } else if (first > 0 && second == 0) {
      return transcoded(in, StandardCharsets.UTF_16LE);
    } else if (first == 0 && second > 0) {
      return transcoded(in, StandardCharsets.UTF_16BE);
    }
    return in;
  }

  private static BufferedInputStream transcoded(InputStream in, Charset charset) {
    return new BufferedInputStream(
        new Transcoder(new InputStreamReader(in, charset.newDecoder())), 1 << 16);
  }

  /// The characters of a reader as UTF-8.
  private static final class Transcoder extends InputStream {
    private final Reader reader;
    private final char[] characters = new char[1 << 13];
    private byte[] bytes = {};
    private int next;

    Transcoder(Reader reader) {
      this.reader = reader;
    }

    @Override
    public int read() throws IOException {
      return next < bytes.length || fill() ? bytes[next++] & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (next == bytes.length && !fill()) {
        return -1;
      }
      int count = Math.min(length, bytes.length - next);
      System.arraycopy(bytes, next, target, offset, count);
      next += count;
      return count;
    }

    private boolean fill() throws IOException {
      try {
        int count = reader.read(characters, 0, characters.length - 1);
        if (count < 0) {
          return false;
        }
        if (Character.isHighSurrogate(characters[count - 1])) {
          characters[count++] = (char) reader.read(); // the decoder rejects a missing half
        }
        bytes = new String(characters, 0, count).getBytes(StandardCharsets.UTF_8);
        next = 0;
        return true;
      } catch (CharacterCodingException e) {
        throw new IOException("it is not valid UTF-16", e);
      }
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}
