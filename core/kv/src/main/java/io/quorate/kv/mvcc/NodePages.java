package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.mvcc.VersionRuns.Run;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// The nodes of a [KeyTree] as pages of a file.
///
/// ```
/// leaf   = 1, keys as in [KeyPages]
/// branch = 2, first child, then for each other child: its lower bound as a key of [KeyPages], child
/// leaf with runs = 3, then for each key: the key as in a leaf, without the versions of its runs; runs
/// versions = 4, runs, then for each version: revision minus that of the one before, as in [KeyPages]
/// delta  = 5, base, then for each changed position: the position, its change
/// base   = number of the oldest file of its subtree, how much higher that of its own file is, offset, length
/// change = of a branch: child; of a leaf: whether the key is new (u8), [the key with its length],
///          the new versions as in [KeyPages]
/// runs   = number of runs, then for each: level, first revision, child (with versions for keys)
/// child  = living keys, length of their values, number of the oldest file of its subtree,
///          how much higher that of its own file is, offset, length, length of the pages below it,
///          revision from which a compaction drops something (0 for none), flags (u8) as in [StoredNode]
/// ```
///
/// All other numbers are varints. The kinds 3 to 5 need cluster version 0.5.
final class NodePages {
  private static final int LEAF = 1;
  private static final int BRANCH = 2;
  private static final int LEAF_WITH_RUNS = 3;
  private static final int VERSIONS = 4;
  private static final int DELTA = 5;

  private NodePages() {}

  /// The pages that a page refers to, in the order in which it names them.
  static List<NodeRef> children(TreePage page) {
    return switch (page) {
      case Branch branch -> IntStream.range(0, branch.size()).mapToObj(branch::ref).toList();
      case Leaf leaf ->
          leaf.hasRuns()
              ? IntStream.range(0, leaf.size())
                  .mapToObj(leaf::runs)
                  .flatMap(runs -> runs.list().stream())
                  .map(Run::ref)
                  .toList()
              : List.of();
      case VersionPage versions -> versions.runs.list().stream().map(Run::ref).toList();
    };
  }

  /// @param children the places of the page's [#children]
  static void encode(TreePage page, List<StoredNode> children, PageEncoder keys) {
    switch (page) {
      case Branch branch -> encodeBranch(branch, children, keys);
      case Leaf leaf -> encodeLeaf(leaf, children.iterator(), keys);
      case VersionPage versions -> encodeVersions(versions, children.iterator(), keys.out());
    }
  }

  /// As [#encode], but only what differs from the base.
  static void encodeDelta(Node node, Delta delta, List<StoredNode> children, PageEncoder keys) {
    Encoder out = keys.out();
    delta.base().encode(out.u8(DELTA));
    for (int i = 0; i < node.size(); i++) {
      if (delta.changes(i) == 0) {
        continue;
      }
      out.varint(i);
      switch (node) {
        case Branch branch -> encodeChild(branch, i, children.get(i), out);
        case Leaf leaf -> {
          int first = leaf.age(i) + 1 - delta.changes(i);
          out.u8(first == 0 ? 1 : 0);
          if (first == 0) {
            keys.whole(leaf.nodeKey(i));
          }
          KeyPages.encodeVersions(out, leaf, i, first);
        }
      }
    }
  }

  private static void encodeLeaf(Leaf leaf, Iterator<StoredNode> children, PageEncoder keys) {
    Encoder out = keys.out();
    boolean hasRuns = children.hasNext();
    out.u8(hasRuns ? LEAF_WITH_RUNS : LEAF);
    for (int i = 0; i < leaf.size(); i++) {
      keys.next(leaf.nodeKey(i));
      KeyPages.encodeVersions(out, leaf, i, leaf.runs(i).count());
      if (hasRuns) {
        encodeRuns(leaf.runs(i), children, out);
      }
    }
  }

  private static void encodeVersions(VersionPage page, Iterator<StoredNode> children, Encoder out) {
    encodeRuns(page.runs, children, out.u8(VERSIONS));
    for (int i = 0; i < page.versions.length; i += 2) {
      long before = i == 0 ? 0 : page.versions[i - 2];
      KeyPages.encode(out, page.versions[i] - before, page.versions[i + 1]);
    }
  }

  private static void encodeRuns(VersionRuns runs, Iterator<StoredNode> children, Encoder out) {
    out.varint(runs.list().size());
    for (Run run : runs.list()) {
      out.varint(run.level()).varint(run.firstRevision()).varint(run.count()).varint(run.length());
      children.next().encode(out);
    }
  }

  private static void encodeBranch(Branch branch, List<StoredNode> children, PageEncoder keys) {
    Encoder out = keys.out().u8(BRANCH);
    for (int i = 0; i < branch.size(); i++) {
      if (i > 0) {
        keys.next(branch.bound(i));
      }
      encodeChild(branch, i, children.get(i), out);
    }
  }

  private static void encodeChild(Branch branch, int at, StoredNode child, Encoder out) {
    child.encode(out.varint(branch.live(at)).varint(branch.valueBytes(at)));
  }

  /// May wait for a disk.
  ///
  /// @param ref stands for the node
  static TreePage read(StoredNode at, NodeRef ref) {
    try {
      return decode(new PageKeyReader(at.file(), at.offset(), at.length()), at, ref);
    } catch (MalformedSnapshotException e) {
      throw new IllegalStateException("%s at byte %d: %s".formatted(at.file(), at.offset(), e), e);
    }
  }

  private static TreePage decode(PageKeyReader keys, StoredNode at, NodeRef ref)
      throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> in = keys.in();
    int kind = in.u8();
    return switch (kind) {
      case LEAF, LEAF_WITH_RUNS -> leaf(keys, kind == LEAF_WITH_RUNS, at.files(), ref);
      case VERSIONS -> versions(in, at.files());
      case BRANCH -> branch(keys, at.files(), ref);
      case DELTA -> delta(keys, at, ref);
      default -> throw in.malformed("unknown kind of node %d".formatted(kind));
    };
  }

  /// Reads the base, and changes it as the writer of the tree did.
  private static Node delta(PageKeyReader keys, StoredNode at, NodeRef ref)
      throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> in = keys.in();
    Delta.Base base = Delta.Base.decode(in);
    if (!(decode(new PageKeyReader(at.file(base.file()), base.offset(), base.length()), at, ref)
        instanceof Node node)) {
      throw in.malformed("the base of a delta is not a node");
    }
    node.delta = new Delta(base);
    while (!in.atEnd()) {
      int position = Math.toIntExact(in.varint());
      switch (node) {
        case Leaf leaf -> addVersions(keys, leaf, position);
        case Branch branch -> {
          int live = Math.toIntExact(in.varint());
          long valueBytes = in.varint();
          branch.set(position, new NodeRef(StoredNode.decode(in, at.files())), live, valueBytes);
        }
      }
    }
    return node;
  }

  private static void addVersions(PageKeyReader keys, Leaf leaf, int at)
      throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> in = keys.in();
    boolean isNew = in.u8() != 0;
    if (isNew) {
      leaf.insert(at, keys.whole());
    }
    KeyPages.Entry added = KeyPages.decodeVersions(in, Bytes.EMPTY);
    if (!isNew
        && leaf.isLiving(at)
        && leaf.createRevision(at) == added.createRevision()
        && !hasDeletion(added)) {
      InvariantViolation.unless(
          added.version() == leaf.version(at) + added.older().length / 2 + 1,
          "a delta does not continue the versions of its base");
    }
    for (int i = 0; i < added.older().length; i += 2) {
      leaf.push(at, added.older()[i], added.older()[i + 1], 0, 0, 0);
    }
    leaf.push(
        at,
        added.revision(),
        added.place(),
        added.createRevision(),
        added.version(),
        added.lease());
  }

  /// The create revision does not tell: one command may create a key, delete it and create it
  /// again.
  private static boolean hasDeletion(KeyPages.Entry versions) {
    for (int i = 1; i < versions.older().length; i += 2) {
      if (Leaf.isDeletion(versions.older()[i])) {
        return true;
      }
    }
    return Leaf.isDeletion(versions.place());
  }

  private static Leaf leaf(PageKeyReader keys, boolean hasRuns, List<NodeFile> files, NodeRef ref)
      throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> in = keys.in();
    KeyTails tails = KeyTails.NONE;
    List<KeyPages.Entry> entries = new ArrayList<>(Node.CAPACITY);
    List<VersionRuns> runs = new ArrayList<>();
    while (!in.atEnd()) {
      NodeKey key = keys.next();
      tails = tails.insert(entries.size(), key.tail());
      entries.add(KeyPages.decodeVersions(in, key.head()));
      if (hasRuns) {
        runs.add(runs(in, files));
      }
    }
    Leaf leaf = Leaf.of(entries, tails, ref);
    for (int i = 0; i < runs.size(); i++) {
      leaf.older().setRuns(i, runs.get(i));
    }
    return leaf;
  }

  private static VersionPage versions(Decoder<MalformedSnapshotException> in, List<NodeFile> files)
      throws MalformedSnapshotException {
    VersionRuns runs = runs(in, files);
    LongStream.Builder versions = LongStream.builder();
    for (long revision = 0; !in.atEnd(); ) {
      revision += in.varint();
      versions.add(revision).add(KeyPages.place(in));
    }
    return new VersionPage(runs, versions.build().toArray());
  }

  private static VersionRuns runs(Decoder<MalformedSnapshotException> in, List<NodeFile> files)
      throws MalformedSnapshotException {
    List<Run> runs = new ArrayList<>();
    for (int left = in.varintCount(); left > 0; left--) {
      int level = Math.toIntExact(in.varint());
      long firstRevision = in.varint();
      int count = Math.toIntExact(in.varint());
      long length = in.varint();
      NodeRef child = new NodeRef(StoredNode.decode(in, files));
      runs.add(new Run(child, level, count, firstRevision, length));
    }
    return VersionRuns.of(runs);
  }

  private static Branch branch(PageKeyReader keys, List<NodeFile> files, NodeRef ref)
      throws MalformedSnapshotException {
    Decoder<MalformedSnapshotException> in = keys.in();
    Branch branch = Branch.stored(ref);
    while (!in.atEnd()) {
      NodeKey bound = branch.size() == 0 ? NodeKey.EMPTY : keys.next();
      int live = Math.toIntExact(in.varint());
      long valueBytes = in.varint();
      branch.add(bound, new NodeRef(StoredNode.decode(in, files)), live, valueBytes);
    }
    return branch;
  }
}
