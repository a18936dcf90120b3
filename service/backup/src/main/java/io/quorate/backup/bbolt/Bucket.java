package io.quorate.backup.bbolt;

import io.quorate.backup.bbolt.PageReader.Element;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// A sorted map in a [BoltFile].
public final class Bucket {
  /// More than etcd stores in one entry. Protects the memory from a damaged length.
  static final int MAX_VALUE_BYTES = 512 << 20;

  private final PageReader pages;
  private final Page root;

  Bucket(PageReader pages, Page root) {
    this.pages = pages;
    this.root = root;
  }

  /// The bucket in the value of an element.
  static Bucket of(PageReader pages, Element element) throws IOException {
    long at = element.valueAt();
    long inlineAt = at + Format.BUCKET_HEAD_BYTES;
    if (inlineAt > element.end()) {
      throw new InvalidBoltFileException("the bucket at byte %d is damaged".formatted(at));
    }
    long rootPage = pages.window().u64(at);
    return new Bucket(
        pages, rootPage == 0 ? pages.inlinePage(inlineAt, element.end()) : pages.page(rootPage));
  }

  /// Reads all entries in the order of their keys, with memory for one at a time.
  public void forEach(EntryVisitor visitor) throws IOException {
    new TreeWalk(pages, element -> visitor.visit(element.key(), value(element))).walk(root);
  }

  /// The entries that follow a key, until they take about `bytes`. Empty at the end.
  NavigableMap<Bytes, Bytes> after(Bytes key, long bytes) throws IOException {
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    long[] room = {bytes};
    new TreeWalk(
            pages,
            element -> {
              if (element.key().compareTo(key) > 0) {
                entries.put(element.key(), value(element));
                room[0] -= element.key().length() + element.end() - element.valueAt();
              }
            })
        .walk(root, key, () -> room[0] > 0);
    return entries;
  }

  private Bytes value(Element element) throws IOException {
    long length = element.end() - element.valueAt();
    if (element.isBucket() || length > MAX_VALUE_BYTES) {
      throw new InvalidBoltFileException(
          "the value at byte %d is damaged".formatted(element.valueAt()));
    }
    return Bytes.wrap(pages.window().bytes(element.valueAt(), (int) length));
  }

  /// The greatest key, if there is any.
  public Optional<Bytes> lastKey() throws IOException {
    Page page = root;
    for (int depth = 1; !page.isLeaf() && page.count() > 0; depth++) {
      page = TreeWalk.below(pages, page, pages.children(page).getLast(), depth);
    }
    return page.count() == 0
        ? Optional.empty()
        : Optional.of(pages.element(page, page.count() - 1, page.element(page.count())).key());
  }
}
