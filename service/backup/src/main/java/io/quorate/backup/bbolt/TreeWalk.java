package io.quorate.backup.bbolt;

import io.quorate.backup.bbolt.PageReader.Element;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Visits the elements of a bucket's leaves in the order of their keys.
///
/// Each key must be greater than the one before, also across pages. So a damaged file in which
/// pages refer to each other in a circle, or twice to the same page, does not keep the walk busy.
final class TreeWalk {
  /// A tree with more levels would not fit on any disk.
  static final int MAX_DEPTH = 64;

  /// Receives an element of a leaf.
  @FunctionalInterface
  interface ElementVisitor {
    void visit(Element element) throws IOException;
  }

  private final PageReader pages;
  private final ElementVisitor visitor;

  /// The key before. The next one is greater, or equal if this is the key of a branch: that is the
  /// first one of the child.
  private Bytes previous = Bytes.EMPTY;

  private boolean isOfLeaf = true;

  TreeWalk(PageReader pages, ElementVisitor visitor) {
    this.pages = pages;
    this.visitor = visitor;
  }

  void walk(Page root) throws IOException {
    walk(root, Bytes.EMPTY, () -> true);
  }

  /// Visits whole leaves, beginning with the one to which `from` belongs.
  void walk(Page root, Bytes from, BooleanSupplier goesOn) throws IOException {
    walk(root, 1, from, goesOn);
  }

  private void walk(Page page, int depth, Bytes from, BooleanSupplier goesOn) throws IOException {
    if (page.isLeaf()) {
      visitLeaf(page);
      return;
    }
    List<Child> children = pages.children(page);
    for (int i = 0; i < children.size() && goesOn.getAsBoolean(); i++) {
      Child child = children.get(i);
      if (i + 1 == children.size() || children.get(i + 1).firstKey().compareTo(from) > 0) {
        advance(child.firstKey(), false, page);
        walk(below(pages, page, child, depth), depth + 1, from, goesOn);
      }
    }
  }

  /// The page of a child, which is never empty.
  static Page below(PageReader pages, Page parent, Child child, int depth) throws IOException {
    Page page = pages.page(child.page());
    if (page.count() == 0 || depth == MAX_DEPTH) {
      throw new InvalidBoltFileException(
          "%s cannot belong to %s".formatted(page.name(), parent.name()));
    }
    return page;
  }

  private void visitLeaf(Page page) throws IOException {
    long free = page.element(page.count());
    for (int i = 0; i < page.count(); i++) {
      Element element = pages.element(page, i, free);
      free = element.end();
      advance(element.key(), true, page);
      visitor.visit(element);
    }
  }

  private void advance(Bytes key, boolean ofLeaf, Page page) throws IOException {
    int order = key.compareTo(previous);
    if (order < 0 || (order == 0 && isOfLeaf)) {
      throw new InvalidBoltFileException("the keys of %s are not in order".formatted(page.name()));
    }
    previous = key;
    isOfLeaf = ofLeaf;
  }
}
