package io.quorate.backup.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;

/// Appends pages to a file, many with one write.
final class PageWriter {
  private static final int BUFFER_BYTES = 1 << 20;

  /// The free list, which is empty, follows the heads.
  private static final int FREE_LIST_PAGE = Head.COUNT;

  private final FileChannel file;
  private final int pageBytes;
  private final byte[] padding;

  /// Larger than [#BUFFER_BYTES] after a larger page.
  private ByteBuffer buffer;

  /// The number of the next page.
  private long next = FREE_LIST_PAGE + 1;

  /// How long the file is without what the buffer holds.
  private long written;

  /// Where in the buffer the current page begins.
  private int start;

  PageWriter(FileChannel file, int pageBytes) {
    this.file = file;
    this.pageBytes = pageBytes;
    this.padding = new byte[pageBytes];
    this.buffer = buffer(Math.max(BUFFER_BYTES, pageBytes));
    this.written = next * pageBytes;
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  int pageBytes() {
    return pageBytes;
  }

  /// Begins a page, whose elements are written to the buffer before [#end].
  ///
  /// @param bytes how much it takes with its head; it continues in further pages if necessary
  ByteBuffer begin(int type, int count, int bytes) throws IOException {
    int space = wholePages(bytes);
    if (space > buffer.remaining()) {
      flush();
      if (space > buffer.capacity()) {
        buffer = buffer(space);
      }
    }
    start = buffer.position();
    putHead(buffer, next, type, count, space / pageBytes - 1);
    return buffer;
  }

  /// Ends the page and returns its number.
  long end() {
    int space = wholePages(buffer.position() - start);
    buffer.put(padding, 0, start + space - buffer.position());
    long number = next;
    next += space / pageBytes;
    return number;
  }

  static void putHead(ByteBuffer page, long number, int type, int count, int following) {
    page.putLong(number).putShort((short) type).putShort((short) count).putInt(following);
  }

  private int wholePages(int bytes) {
    return Math.toIntExact(Math.ceilDiv((long) bytes, pageBytes) * pageBytes);
  }

  private void flush() throws IOException {
    write(buffer.flip(), written);
    written += buffer.position();
    buffer.clear();
  }

  private void write(ByteBuffer bytes, long at) throws IOException {
    long start = at - bytes.position();
    while (bytes.hasRemaining()) {
      file.write(bytes, start + bytes.position());
    }
  }

  /// Writes what is left, and then the head, which makes the file valid. Returns its length.
  long finish(long rootPage) throws IOException {
    flush();
    ByteBuffer first = buffer((FREE_LIST_PAGE + 1) * pageBytes);
    for (int page = 0; page < Head.COUNT; page++) {
      first.position(page * pageBytes);
      putHead(first, page, Format.META, 0, 0);
      // Transactions with an even number write page 0.
      new Head(pageBytes, rootPage, FREE_LIST_PAGE, next, Head.COUNT - page).writeTo(first);
    }
    first.position(FREE_LIST_PAGE * pageBytes);
    putHead(first, FREE_LIST_PAGE, Format.FREE_LIST, 0, 0);
    write(first.rewind(), 0);
    return written;
  }
}
