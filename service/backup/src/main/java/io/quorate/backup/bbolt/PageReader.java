package io.quorate.backup.bbolt;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/// Finds the pages of a file and checks each before it is used: that it exists, that it says that
/// it is this page, and that its elements are inside of it and do not overlap.
final class PageReader {
  /// Also the size of a typical read.
  private static final int WINDOW_BYTES = 32 * 1024;

  private final FileWindow window;
  private final Head head;

  private PageReader(FileWindow window, Head head) {
    this.window = window;
    this.head = head;
  }

  /// @param length how much of the file belongs to the database
  static PageReader open(FileChannel file, long length) throws IOException {
    Head head = Head.newest(file, length);
    // Compared by a division, since the product can overflow.
    if (head.pages() < Head.COUNT || head.pages() > length / head.pageBytes()) {
      throw new InvalidBoltFileException(
          "it is incomplete: it has %,d bytes of %s pages with %,d bytes"
              .formatted(length, Long.toUnsignedString(head.pages()), head.pageBytes()));
    }
    return new PageReader(new FileWindow(file, Math.max(head.pageBytes(), WINDOW_BYTES)), head);
  }

  Page root() throws IOException {
    return page(head.rootPage());
  }

  Page page(long number) throws IOException {
    String name = "page " + Long.toUnsignedString(number);
    if (number < Head.COUNT || number >= head.pages()) {
      throw new InvalidBoltFileException("%s does not exist".formatted(name));
    }
    long at = number * head.pageBytes();
    long following = window.u32(at + 12);
    if (window.u64(at) != number || following >= head.pages() - number) {
      throw new InvalidBoltFileException("the head of %s is damaged".formatted(name));
    }
    return page(name, at, at + (following + 1) * head.pageBytes());
  }

  /// A page in the value of a bucket, from `at` to `end`.
  Page inlinePage(long at, long end) throws IOException {
    return page("the small bucket at byte %d".formatted(at), at, end);
  }

  private Page page(String name, long at, long end) throws IOException {
    int type = window.u16(at + 8);
    Page page = new Page(name, at, end, type == Format.LEAF, window.u16(at + 10));
    if ((type != Format.LEAF && type != Format.BRANCH) || page.element(page.count()) > end) {
      throw new InvalidBoltFileException("the head of %s is damaged".formatted(name));
    }
    return page;
  }

  /// The elements of a branch.
  List<Child> children(Page page) throws IOException {
    List<Child> children = new ArrayList<>(page.count());
    long free = page.element(page.count());
    for (int i = 0; i < page.count(); i++) {
      long element = page.element(i);
      long at = element + window.u32(element);
      long length = window.u32(element + 4);
      long number = window.u64(element + 8);
      children.add(new Child(key(page, at, length, free, at + length), number));
      free = at + length;
    }
    return children;
  }

  /// Element `index` of a leaf.
  ///
  /// @param free the end of the element before it
  Element element(Page page, int index, long free) throws IOException {
    long element = page.element(index);
    long at = element + window.u32(element + 4);
    long keyLength = window.u32(element + 8);
    long valueLength = window.u32(element + 12);
    long valueAt = at + keyLength;
    boolean isBucket = (window.u32(element) & Format.IS_BUCKET) != 0;
    Bytes key = key(page, at, keyLength, free, valueAt + valueLength);
    return new Element(key, valueAt, valueAt + valueLength, isBucket);
  }

  private Bytes key(Page page, long at, long length, long free, long end) throws IOException {
    if (at < free || end > page.end() || length == 0 || length > Format.MAX_KEY_BYTES) {
      throw new InvalidBoltFileException("%s has a damaged element".formatted(page.name()));
    }
    return Bytes.wrap(window.bytes(at, (int) length));
  }

  FileWindow window() {
    return window;
  }

  /// An element of a leaf.
  ///
  /// @param end where the value ends, and with it the element
  record Element(Bytes key, long valueAt, long end, boolean isBucket) {}

  /// The size of all pages.
  long bytes() {
    return head.pages() * head.pageBytes();
  }
}
