package io.quorate.kv.mvcc;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the nodes of a [KeyTree] at one moment that are in no file yet: children before their
/// parents, and the root last. Any thread may do that, but only one for each tree at a time.
public final class Checkpoint {
  /// Appends pages to files.
  ///
  /// @param <E> thrown if it cannot
  public interface Output<E extends Exception> {
    /// Returns the offset of the page in the last of [#files].
    long append(ByteBuffer page) throws E;

    /// All files, up to the one with the last page. An immutable list.
    List<NodeFile> files();
  }

  /// A whole tree in files. See [KeyTree] for its numbers.
  public record Root(StoredNode node, long footprint, long memory, boolean hadLeases) {
    public void encode(Encoder out) {
      node.encode(out.varint(footprint).varint(memory).u8(hadLeases ? 1 : 0));
    }

    public static <E extends Exception> Root decode(Decoder<E> in, List<NodeFile> files) throws E {
      long footprint = in.varint();
      long memory = in.varint();
      boolean hadLeases = in.u8() != 0;
      return new Root(StoredNode.decode(in, files), footprint, memory, hadLeases);
    }
  }

  private record Written(NodeRef ref, StoredNode at, @Nullable Branch branch) {}

  private final KeyTreeView keys;
  private final long footprint;
  private final long memory;
  private final boolean hadLeases;
  private final Runnable onDurable;
  private final Encoder page = new Encoder();
  private final List<Written> written = new ArrayList<>();

  Checkpoint(KeyTree tree, Runnable onDurable) {
    this.keys = tree.view();
    this.footprint = tree.footprint();
    this.memory = tree.memory();
    this.hadLeases = tree.hadLeases();
    this.onDurable = onDurable;
  }

  public KeyTreeView keys() {
    return keys;
  }

  /// @param firstFile nodes in files with lower numbers are written again
  public <E extends Exception> Root write(Output<E> out, long firstFile) throws E {
    return new Root(write(keys.rootRef(), out, firstFile), footprint, memory, hadLeases);
  }

  private <E extends Exception> StoredNode write(NodeRef ref, Output<E> out, long firstFile)
      throws E {
    StoredNode before = ref.stored();
    if (before != null && before.oldest().number() >= firstFile) {
      return before;
    }
    Node node = ref.get(NodeRef.Access.ONCE);
    StoredNode at =
        switch (node) {
          case Leaf leaf -> write(leaf, out);
          case Branch branch -> write(branch, out, firstFile);
        };
    written.add(new Written(ref, at, node instanceof Branch branch ? branch : null));
    return at;
  }

  private <E extends Exception> StoredNode write(Leaf leaf, Output<E> out) throws E {
    page.clear();
    NodePages.encode(leaf, page);
    long offset = out.append(page.asBuffer());
    int length = Math.toIntExact(page.size());
    return new StoredNode(
        List.of(out.files().getLast()),
        offset,
        length,
        length,
        leaf.obsoleteFrom(),
        leaf.hasLeases());
  }

  private <E extends Exception> StoredNode write(Branch branch, Output<E> out, long firstFile)
      throws E {
    List<StoredNode> children = new ArrayList<>(branch.size());
    for (int i = 0; i < branch.size(); i++) {
      children.add(write(branch.ref(i), out, firstFile));
    }
    page.clear();
    NodePages.encode(branch, children, page);
    long offset = out.append(page.asBuffer());
    long newest = out.files().getLast().number();
    long oldest = newest;
    long bytes = page.size();
    long obsoleteFrom = StoredNode.NEVER;
    boolean hasLeases = false;
    for (StoredNode child : children) {
      oldest = Math.min(oldest, child.oldest().number());
      bytes += child.bytes();
      obsoleteFrom = Math.min(obsoleteFrom, child.obsoleteFrom());
      hasLeases |= child.hasLeases();
    }
    return new StoredNode(
        StoredNode.between(oldest, newest, out.files()),
        offset,
        Math.toIntExact(page.size()),
        bytes,
        obsoleteFrom,
        hasLeases);
  }

  /// All pages are durable. Only now may their nodes leave memory.
  public void durable() {
    written.forEach(each -> each.ref.written(each.at, each.branch));
    written.clear();
    onDurable.run();
  }
}
