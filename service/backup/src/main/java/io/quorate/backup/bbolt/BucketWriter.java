package io.quorate.backup.bbolt;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Writes a bucket from entries that come in the order of their keys. It keeps one unfinished page
/// for each level of the tree.
public final class BucketWriter {
  /// bbolt stores a bucket inside its parent if it is smaller than this part of a page.
  private static final int INLINE_PART = 4;

  private final PageWriter pages;
  private final LeafBuilder leaf = new LeafBuilder();

  /// From the parents of the leaves up to the root.
  private final List<BranchBuilder> branches = new ArrayList<>();

  private Bytes lastKey = Bytes.EMPTY;

  BucketWriter(PageWriter pages) {
    this.pages = pages;
  }

  /// Adds an entry. Copies what remains in the buffers.
  ///
  /// @throws IllegalArgumentException if the key is not greater than the one before, or too long
  public void add(ByteBuffer key, ByteBuffer value) throws IOException {
    add(0, key, value);
  }

  void add(int flags, ByteBuffer key, ByteBuffer value) throws IOException {
    checkKey(key);
    if (!leaf.isEmpty() && leaf.bytes() + LeafBuilder.bytes(key, value) > pages.pageBytes()) {
      writeLeaf();
    }
    leaf.add(flags, key, value);
  }

  private void checkKey(ByteBuffer key) {
    Bytes copy = Bytes.copyOf(key.duplicate(), key.remaining());
    if (lastKey.compareTo(copy) >= 0) {
      throw new IllegalArgumentException("the keys are not in order");
    }
    if (copy.length() > Format.MAX_KEY_BYTES) {
      throw new IllegalArgumentException("a key of %,d bytes is too long".formatted(copy.length()));
    }
    lastKey = copy;
  }

  private void writeLeaf() throws IOException {
    Bytes firstKey = leaf.firstKey();
    addChild(0, new Child(firstKey, leaf.writeTo(pages)));
  }

  private void addChild(int level, Child child) throws IOException {
    if (level == branches.size()) {
      branches.add(new BranchBuilder());
    }
    BranchBuilder branch = branches.get(level);
    branch.add(child);
    if (branch.isFull(pages.pageBytes())) {
      addChild(level + 1, branch.writeFullPage(pages));
    }
  }

  /// Writes what is left, and returns the value that represents the bucket in its parent.
  ByteBuffer finish() throws IOException {
    boolean isInline = branches.isEmpty() && leaf.bytes() <= pages.pageBytes() / INLINE_PART;
    int bytes = Format.BUCKET_HEAD_BYTES + (isInline ? leaf.bytes() : 0);
    ByteBuffer value = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    value.putLong(isInline ? 0 : finishTree()).putLong(0);
    if (isInline) {
      leaf.writeTo(value);
    }
    return value.flip();
  }

  /// Writes what is left, and returns the root.
  long finishTree() throws IOException {
    if (branches.isEmpty()) {
      return leaf.writeTo(pages);
    }
    writeLeaf();
    Child last = branches.getFirst().writeLastPage(pages);
    // A page on one level can be the one too many on the next, which then has another one above.
    for (int level = 1; level < branches.size(); level++) {
      addChild(level, last);
      last = branches.get(level).writeLastPage(pages);
    }
    return last.page();
  }
}
