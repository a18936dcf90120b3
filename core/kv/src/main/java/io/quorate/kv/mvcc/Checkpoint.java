package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.mvcc.PageEncoder.MovedTail;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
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

    /// As [#append(ByteBuffer)], for a page that is not in memory as a whole.
    ///
    /// @param parts returns at least one byte from a position on
    long append(int length, IntFunction<Bytes> parts) throws E;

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

  /// The keys and their [LeaseIndex] in files.
  ///
  /// @param leaseIndex empty if there is no complete one
  /// @param oldest the first file that has a page of either tree
  /// @param bytes the length of all pages
  public record Roots(Root keys, Optional<Root> leaseIndex, NodeFile oldest, long bytes) {
    public static Roots of(Root keys, Optional<Root> leaseIndex) {
      NodeFile oldest =
          leaseIndex
              .map(index -> index.node.oldest())
              .filter(file -> file.number() < keys.node.oldest().number())
              .orElse(keys.node.oldest());
      long bytes = keys.node.bytes() + leaseIndex.map(index -> index.node.bytes()).orElse(0L);
      return new Roots(keys, leaseIndex, oldest, bytes);
    }
  }

  /// @param refersToFiles whether the page has children or tails
  /// @param inMemory the page that was written; null if it was only read for that
  private record Written(
      NodeRef ref,
      StoredNode at,
      boolean refersToFiles,
      @Nullable TreePage inMemory,
      List<MovedTail> tails,
      Delta.@Nullable WholePage whole) {
    void durable() {
      tails.forEach(each -> each.tail().movedTo(each.place()));
      ref.written(at, refersToFiles, inMemory);
      if (whole != null) {
        whole.durable(at);
      }
    }
  }

  private final KeyTreeView keys;
  private final long footprint;
  private final long memory;
  private final boolean hadLeases;
  private final Optional<Checkpoint> ofLeaseIndex;
  private final boolean isLeaseIndexComplete;
  private final boolean writesDeltas;
  private final Runnable onDurable;
  private final PageEncoder encoded = new PageEncoder();
  private final List<Written> written = new ArrayList<>();

  Checkpoint(
      KeyTree tree, Optional<Checkpoint> ofLeaseIndex, boolean writesDeltas, Runnable onDurable) {
    this.keys = tree.view();
    this.footprint = tree.footprint();
    this.memory = tree.memory();
    this.hadLeases = tree.hadLeases();
    this.ofLeaseIndex = ofLeaseIndex;
    this.isLeaseIndexComplete = tree.hasLeaseIndex();
    this.writesDeltas = writesDeltas;
    this.onDurable = onDurable;
  }

  public KeyTreeView keys() {
    return keys;
  }

  /// @param firstFile pages in files with lower numbers are written again
  public <E extends Exception> Roots write(Output<E> out, long firstFile) throws E {
    Optional<Root> index =
        ofLeaseIndex.isPresent()
            ? Optional.of(ofLeaseIndex.get().write(out, firstFile).keys)
            : Optional.empty();
    Root root = new Root(write(keys.rootRef(), out, firstFile), footprint, memory, hadLeases);
    Roots all = Roots.of(root, index);
    return isLeaseIndexComplete ? all : new Roots(root, Optional.empty(), all.oldest, all.bytes);
  }

  private <E extends Exception> StoredNode write(NodeRef ref, Output<E> out, long firstFile)
      throws E {
    StoredNode before = ref.stored();
    if (before != null && before.oldest().number() >= firstFile) {
      return before;
    }
    TreePage page = ref.page(NodeRef.Access.ONCE);
    List<StoredNode> children = new ArrayList<>();
    for (NodeRef child : NodePages.children(page)) {
      children.add(write(child, out, firstFile));
    }
    encoded.clear();
    Delta.Base base = null;
    if (before == null
        && page instanceof Node node
        && node.delta != null
        && isWorthWriting(node.delta.resolved(), node, firstFile)) {
      Delta delta = node.delta.resolved();
      base = delta.base();
      NodePages.encodeDelta(node, delta, children, encoded);
    } else {
      NodePages.encode(page, children, encoded);
    }
    long offset = encoded.appendTo(out);
    StoredNode at = summary(page, base, children, offset, out.files());
    Delta.WholePage whole = base == null && page instanceof Node node ? node.wholePage : null;
    List<MovedTail> tails = encoded.tailsAt(at);
    boolean refersToFiles = !children.isEmpty() || !tails.isEmpty();
    TreePage inMemory = refersToFiles && page.equals(ref.ifInMemory()) ? page : null;
    written.add(new Written(ref, at, refersToFiles, inMemory, tails, whole));
    return at;
  }

  /// The files of the base may have been released since the node was copied.
  private boolean isWorthWriting(Delta delta, Node node, long firstFile) {
    return writesDeltas
        && delta.base().oldestFile() >= firstFile
        && (delta.isSmallFor(node.entries()) || !node.tails.isEmpty());
  }

  /// What a parent knows of the page that was just appended.
  ///
  /// @param base null for a whole page
  private StoredNode summary(
      TreePage page,
      Delta.@Nullable Base base,
      List<StoredNode> children,
      long offset,
      List<NodeFile> files) {
    long newest = files.getLast().number();
    long oldest = base == null ? newest : base.oldestFile();
    InvariantViolation.unless(
        oldest >= files.getFirst().number(),
        "a delta refers to file %d, which is released",
        oldest);
    long bytes = (long) encoded.length() + (base == null ? 0 : base.length());
    long obsoleteFrom = page instanceof Leaf leaf ? leaf.obsoleteFrom() : StoredNode.NEVER;
    boolean hasLeases = page instanceof Leaf leaf && leaf.hasLeases();
    for (StoredNode child : children) {
      oldest = Math.min(oldest, child.oldest().number());
      bytes += child.bytes();
      obsoleteFrom = Math.min(obsoleteFrom, child.obsoleteFrom());
      hasLeases |= child.hasLeases();
    }
    return new StoredNode(
        children.isEmpty() && oldest < newest
            ? List.of(StoredNode.fileOf(oldest, files), files.getLast())
            : StoredNode.between(oldest, newest, files),
        offset,
        encoded.length(),
        bytes,
        obsoleteFrom,
        hasLeases,
        base != null);
  }

  /// All pages are durable. Only now may they leave memory.
  public void durable() {
    ofLeaseIndex.ifPresent(Checkpoint::durable);
    written.forEach(Written::durable);
    InvariantViolation.unless(
        keys.rootRef().stored() != null, "a checkpoint is durable without its root");
    written.clear();
    onDurable.run();
  }
}
