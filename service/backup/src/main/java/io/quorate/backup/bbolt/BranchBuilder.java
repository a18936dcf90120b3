package io.quorate.backup.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Collects the children of the branches on one level of a tree.
///
/// bbolt requires that each branch has two children, and fails later if a deletion leaves the only
/// child of one too small. So the last two children always wait for the next page.
final class BranchBuilder {
  private static final int MIN_CHILDREN = 2;

  private final List<Child> children = new ArrayList<>();
  private int bytes = Format.PAGE_HEAD_BYTES;

  private static int bytes(Child child) {
    return Format.ELEMENT_BYTES + child.firstKey().length();
  }

  void add(Child child) {
    children.add(child);
    bytes += bytes(child);
  }

  /// Whether there are more children than fit into a page. A page can be larger if the keys are.
  boolean isFull(int pageBytes) {
    return bytes > pageBytes && children.size() > 2 * MIN_CHILDREN;
  }

  /// Appends a branch with all children but the last two.
  Child writeFullPage(PageWriter pages) throws IOException {
    return write(pages, children.size() - MIN_CHILDREN);
  }

  /// Appends a branch with the children that are left.
  Child writeLastPage(PageWriter pages) throws IOException {
    return write(pages, children.size());
  }

  private Child write(PageWriter pages, int count) throws IOException {
    List<Child> written = children.subList(0, count);
    Child first = written.getFirst();
    int size = Format.PAGE_HEAD_BYTES + written.stream().mapToInt(BranchBuilder::bytes).sum();
    ByteBuffer page = pages.begin(Format.BRANCH, count, size);
    int at = count * Format.ELEMENT_BYTES;
    for (Child child : written) {
      page.putInt(at).putInt(child.firstKey().length()).putLong(child.page());
      at += child.firstKey().length() - Format.ELEMENT_BYTES;
    }
    written.forEach(child -> child.firstKey().writeTo(page));
    written.clear();
    bytes -= size - Format.PAGE_HEAD_BYTES;
    return new Child(first.firstKey(), pages.end());
  }
}
