package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.HeldViews;
import io.quorate.kv.KeyValue;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All keys, and the numbers of their versions: a copy-on-write B-tree. Nodes that a [Checkpoint]
/// has written may leave memory, and are read again when they are needed.
///
/// A view takes constant time: it keeps the current root and starts a new epoch. From then on the
/// writer copies each node of an earlier epoch before it changes it for the first time, and changes
/// its copies in place. Without views nothing is copied:
///
/// | operation | effect |
/// | --- | --- |
/// | put `a` | changes the leaf in place |
/// | view | returns the root, epoch 1 begins |
/// | put `a` | copies the leaf and the branches above it, changes the copies |
/// | put `b` in the same leaf | changes the copy in place |
///
/// One thread uses the tree; any thread may use its views.
public final class KeyTree extends KeyMap {
  // A tree of this depth would have more keys than an int can count.
  private static final int DEPTH_MAX = 32;

  /// A node with fewer elements is merged with a neighbour if both fit into one node.
  private static final int SMALL = Node.CAPACITY / 4;

  /// About how much memory a key takes in addition to its length, and an older version of one.
  static final int KEY_MEMORY = 64;

  static final int OLDER_VERSION_MEMORY = 28;

  private static final int USUAL_NODE_MEMORY = 16 << 10;

  /// Deleting keys of this average length changes more than `LongCommands` assumes.
  private static final int WIDE_KEY_BYTES = 1 << 10;

  private NodeRef root;
  private long epoch;
  private long footprint;
  private long memory;
  private boolean hadLeases;
  private boolean hadWideKeys;
  private Runnable awaitTurn = () -> {};
  private long keptDeletions;
  private long droppedVersions;
  private boolean usesNewestPages;

  /// Null until a key has a lease.
  private @Nullable LeaseIndex leaseIndex;

  private boolean waitsForNodes;

  /// The last epoch that a checkpoint has; [Node#STORED] before the first one.
  private long checkpointed = Node.STORED;

  /// Grows by the memory of each node that changes for the first time after a checkpoint, and by
  /// what is added to such nodes.
  private long changed;

  /// By how much the largest node that has changed since the last checkpoint exceeds a usual one.
  /// That is not counted: a node larger than the account would be written again after each change.
  /// Only keys of some KiB, and long lists of versions without [VersionRuns], make such nodes.
  private long largestExcess;

  /// The memory of all tails of bounds that were ever in the heap. [#memory] does not have it.
  private long boundMemory;

  /// The most that a checkpoint under way can hold: the memory of the tree when it began.
  private long memoryAtCheckpoint;

  /// The value of `changed` at the last durable [Checkpoint]; negative before the first checkpoint.
  /// The thread that writes the checkpoint sets it.
  private volatile long changedAtDurable = -1;

  private final HeldViews readers = new HeldViews();
  private final HeldViews copies = new HeldViews();

  // The branches from the root to the current leaf, and the position in each.
  private final @Nullable Branch[] path = new @Nullable Branch[DEPTH_MAX];
  private final int[] slots = new int[DEPTH_MAX];
  private int depth;

  /// The positions that lead to the leaf that is being compacted.
  private final int[] compactedSlots = new int[DEPTH_MAX];

  /// The end of the path if the last search has found its key, and the position of the key. A
  /// command is first checked and then executed, so it asks for the same key several times.
  private @Nullable Leaf pathLeaf;

  private int pathPosition;

  /// The last leaf, to which the path leads, while keys are only appended.
  private @Nullable Leaf appended;

  /// An empty tree.
  public KeyTree() {
    root = new Leaf(epoch, new NodeRef()).ref;
  }

  /// A tree that is in files. Nothing is read yet.
  public KeyTree(Checkpoint.Roots stored) {
    this(stored.keys());
    if (hadLeases) {
      KeyTree entries = stored.leaseIndex().map(KeyTree::new).orElseGet(KeyTree::new);
      leaseIndex = new LeaseIndex(this, entries, stored.leaseIndex().isPresent());
    }
  }

  private KeyTree(Checkpoint.Root stored) {
    root = new NodeRef(stored.node());
    footprint = stored.footprint();
    memory = stored.memory();
    hadLeases = stored.hadLeases();
    changedAtDurable = 0;
  }

  @Override
  NodeRef rootRef() {
    return root;
  }

  /// The size of all versions in the tree, as quotas count it ([KeyValue#footprint]).
  public long footprint() {
    return footprint;
  }

  /// Whether any key was ever attached to a lease.
  public boolean hadLeases() {
    return hadLeases;
  }

  /// About how much memory the tree would take if all of it were in memory.
  public long memory() {
    return memory;
  }

  @Override
  public KeyTreeView view() {
    appended = null;
    epoch++;
    return new KeyTreeView(root, epoch - 1, memory);
  }

  /// How many views were taken.
  public long views() {
    return epoch;
  }

  /// The writer may have to wait before it works with a key that is longer than a usual node.
  public void beforeHugeKey(Runnable wait) {
    awaitTurn = wait;
  }

  void awaitTurn() {
    awaitTurn.run();
  }

  @Override
  void beforeCopyOfKey(int length) {
    if (length > Node.KEY_BYTES_MAX) {
      awaitTurn();
    }
  }

  // ---- files

  /// Begins to write the present nodes, and those of the lease index.
  public Checkpoint checkpoint() {
    return checkpoint(usesNewestPages);
  }

  private Checkpoint checkpoint(boolean writesDeltas) {
    pathLeaf = null;
    Arrays.fill(path, null); // a branch that has left the tree would keep its files open
    if (changedAtDurable < 0) {
      changed = memory + boundMemory;
      changedAtDurable = 0;
    }
    checkpointed = epoch;
    memoryAtCheckpoint = memory;
    largestExcess = 0;
    long present = changed;
    return new Checkpoint(
        this,
        Optional.ofNullable(leaseIndex).map(index -> index.entries().checkpoint(writesDeltas)),
        writesDeltas,
        () -> changedAtDurable = present);
  }

  /// From now on long lists of versions get pages of their own, and small changes are written as a
  /// [Delta]. Release 0.4 can read neither.
  public void useNewestPages() {
    usesNewestPages = true;
  }

  /// About how much memory the pages take that are in no file, also those that only a checkpoint
  /// under way still holds.
  public long unwrittenMemory() {
    long written = changedAtDurable;
    long all = memory + boundMemory;
    long own = written < 0 ? all : Math.min(all + memoryAtCheckpoint, changed - written);
    return leaseIndex == null ? own : own + leaseIndex.entries().unwrittenMemory();
  }

  /// As [#unwrittenMemory], but visits the pages of the present tree instead of counting changes.
  public long measureUnwrittenMemory() {
    long own = measureUnwritten(root);
    return leaseIndex == null ? own : own + leaseIndex.entries().measureUnwrittenMemory();
  }

  /// Tails in the heap also count in a page that is in a file, since no cache is charged for them.
  private long measureUnwritten(NodeRef ref) {
    TreePage page = ref.ifInMemory();
    boolean isWritten = ref.stored() != null;
    if (page == null || (isWritten && !hadWideKeys)) {
      return 0;
    }
    long bytes = isWritten ? 0 : page.memory();
    bytes += page instanceof Node node ? node.tails.unwrittenMemory() : 0;
    if (page instanceof Branch branch) {
      for (int i = 0; i < branch.size(); i++) {
        bytes += measureUnwritten(branch.ref(i));
      }
    } else {
      for (NodeRef child : NodePages.children(page)) {
        bytes += measureUnwritten(child);
      }
    }
    return bytes;
  }

  /// Whether a key can be found and changed without a file. False for any long key.
  public boolean isInMemory(Bytes key) {
    if (NodeKey.isLong(key)) {
      return false;
    }
    if (!hasFiles()) {
      return true;
    }
    if (ownedLeafOnPath(key) == null && !searchInMemory(key)) {
      return false;
    }
    return pathLeaf == null
        || leaseIndex == null
        || leaseIndex.isInMemory(pathLeaf.livingLease(pathPosition), key);
  }

  /// Lets the path lead to `key`, without a copy. Returns false if that would need a file.
  private boolean searchInMemory(Bytes key) {
    beginPath();
    TreePage node = root.ifInMemory();
    for (; node instanceof Branch branch; depth++) {
      path[depth] = branch;
      slots[depth] = branch.slot(key);
      node = branch.ref(slots[depth]).ifInMemory();
    }
    if (!(node instanceof Leaf leaf)) {
      return false;
    }
    pathPosition = leaf.find(key);
    pathLeaf = pathPosition >= 0 ? leaf : null;
    return true;
  }

  private void beginPath() {
    appended = null;
    pathLeaf = null;
    depth = 0;
  }

  /// The leaf with `key` if the path leads there and can be changed in place; otherwise null. Such
  /// a leaf cannot have been evicted, and the branches above it are of this epoch, too.
  private @Nullable Leaf ownedLeafOnPath(Bytes key) {
    Leaf leaf = pathLeaf;
    return leaf != null && leaf.epoch == epoch && leaf.hasKeyAt(pathPosition, key) ? leaf : null;
  }

  @Override
  public @Nullable Version get(Bytes key) {
    Leaf leaf = ownedLeafOnPath(key);
    return leaf == null ? super.get(key) : Version.newest(leaf, pathPosition);
  }

  /// Whether the version of a key at this revision can be found without a file.
  public boolean isInMemory(Bytes key, long revision) {
    Leaf leaf = leafInMemory(key);
    int at = leaf == null ? -1 : leaf.find(key);
    return leaf != null && (at < 0 || leaf.searchedRuns(at, revision).isInMemory(revision));
  }

  /// Whether a key can be read without a file, and has no newest version that fails the test. Takes
  /// a single search.
  public boolean isInMemory(Bytes key, Predicate<Version> test) {
    Leaf leaf = leafInMemory(key);
    int at = leaf == null ? -1 : leaf.find(key);
    return leaf != null && (at < 0 || test.test(Version.newest(leaf, at)));
  }

  /// As [#get], but empty if that would need a file, and for any long key.
  ///
  /// @param reader gets the newest version, or null if the key is not in the tree
  public <T> Optional<T> readInMemory(Bytes key, Function<@Nullable Version, T> reader) {
    TreePage node = NodeKey.isLong(key) ? null : root.lookUpInMemory();
    while (node instanceof Branch branch) {
      node = branch.ref(branch.slot(key)).lookUpInMemory();
    }
    if (!(node instanceof Leaf leaf)) {
      return Optional.empty();
    }
    int at = leaf.find(key);
    return Optional.of(reader.apply(at < 0 ? null : Version.newest(leaf, at)));
  }

  /// Whether a page may be in a file only.
  public boolean hasFiles() {
    return changedAtDurable >= 0;
  }

  private @Nullable Leaf leafInMemory(Bytes key) {
    TreePage node = NodeKey.isLong(key) ? null : root.ifInMemory();
    while (node instanceof Branch branch) {
      node = branch.ref(branch.slot(key)).ifInMemory();
    }
    return (Leaf) node;
  }

  /// As [#isInMemory(Bytes)], for a range. False also if it has more than so many nodes, or keys
  /// that are much longer than usual.
  public boolean isInMemory(Bytes from, Bytes end, int nodesMax) {
    return hasOnlyUsualKeysInMemory()
        || (leafInMemory(from) != null
            && leafInMemory(end) != null
            && nodesLeft(root, from, end, nodesMax) >= 0);
  }

  /// As [#isInMemory(Bytes, Bytes, int)], with a single search. The range is visited, not counted.
  public boolean isShortRangeInMemory(Bytes from, Bytes end) {
    return !NodeKey.isLong(from)
        && !NodeKey.isLong(end)
        && nodesLeft(root, from, end, 2 * DEPTH_MAX) >= 0;
  }

  /// Whether no page is in a file, and no key is much longer than usual.
  public boolean hasOnlyUsualKeysInMemory() {
    return !hasFiles() && !hadWideKeys;
  }

  /// Returns a negative number if a node of the range is not in memory.
  private static int nodesLeft(NodeRef ref, Bytes from, Bytes end, int nodesMax) {
    TreePage node = ref.ifInMemory();
    int left = node == null || (node instanceof Leaf leaf && isWide(leaf)) ? -1 : nodesMax - 1;
    if (node instanceof Branch branch) {
      for (int i = branch.slot(from);
          left >= 0 && i < branch.size() && !branch.beginsAfter(i, end);
          i++) {
        left = nodesLeft(branch.ref(i), from, end, left);
      }
    }
    return left;
  }

  private static boolean isWide(Leaf leaf) {
    return !leaf.tails.isEmpty() || leaf.keyBytes() > (long) leaf.size() * WIDE_KEY_BYTES;
  }

  // ---- leases

  /// The keys by their leases.
  public LeaseIndex leases() {
    if (leaseIndex == null) {
      leaseIndex = new LeaseIndex(this, new KeyTree(), true);
    }
    return leaseIndex;
  }

  /// False while the [LeaseIndex] is incomplete.
  public boolean hasLeaseIndex() {
    return leaseIndex == null || leaseIndex.isComplete();
  }

  /// Adds an entry to a tree that is a lease index.
  void add(Bytes entry) {
    Version added = put(entry, 0, 0, 1, 0);
    InvariantViolation.unless(added.age() == 0, "the lease index has %s twice", entry);
  }

  /// Removes an entry from a tree that is a lease index, without a deletion.
  void remove(Bytes entry) {
    Leaf leaf = descend(entry);
    int at = leaf.find(entry);
    InvariantViolation.unless(at >= 0, "the lease index lacks %s", entry);
    footprint -= KeyValue.footprint(entry.length());
    memory -= KEY_MEMORY + entry.length();
    leaf.remove(at);
    adjustPath(-1, 0);
    if (at == 0) {
      renewBound(leaf);
    }
    shrink(leaf);
  }

  // ---- changes

  /// What readers hold in addition to [#memory]. They can be asked to end.
  public HeldViews readers() {
    return readers;
  }

  /// What background work on files holds in addition. It cannot be ended, so only one at a time may
  /// hold a view.
  public HeldViews copies() {
    return copies;
  }

  /// Whether views hold so much that another long one should wait for its turn.
  public boolean isLargelyHeld() {
    return readers.memory() + copies.memory() > memory / 4;
  }

  /// Adds a version to `key`. Its create revision and version number continue those of the previous
  /// version, or start again if that is a deletion.
  ///
  /// @param revision not less than that of any version of the key
  /// @param sub the position of this change among those of `revision`
  public Version put(Bytes key, int valueLength, long lease, long revision, int sub) {
    beforeCopyOfKey(key.length());
    Leaf leaf = ownedLeafOnPath(key);
    int at = pathPosition;
    if (leaf == null) {
      leaf = descend(key);
      at = leaf.find(key);
    }
    if (at < 0 && leaf.isFull()) {
      leaf = descendForInsert(key);
      at = leaf.find(key);
    }
    boolean isNew = at < 0 || !leaf.isLiving(at);
    long createRevision = isNew ? revision : leaf.createRevision(at);
    long version = isNew ? 1 : leaf.version(at) + 1;
    long place = Leaf.place(sub, key.length() + valueLength, false);
    return push(leaf, at, key, revision, place, createRevision, version, lease);
  }

  /// Adds a deletion to `key`, which must be in the tree.
  public Version delete(Bytes key, long revision, int sub) {
    beforeCopyOfKey(key.length());
    Leaf leaf = descend(key);
    int at = leaf.find(key);
    long place = Leaf.place(sub, key.length(), true);
    return push(leaf, at, key, revision, place, 0, 0, leaf.lease(at));
  }

  /// Adds a deletion to the first living key from `from` to `end`, exclusive, and to those of the
  /// range that follow in its leaf, unless they are long. Changed pages can be written between two
  /// calls.
  ///
  /// @param sub the position of the first change among those of `revision`
  /// @param deleted receives the new versions in the order of their keys
  /// @return where to continue; null if no key was left
  public @Nullable Bytes deleteSome(
      Bytes from, Bytes end, long revision, int sub, Consumer<Version> deleted) {
    Bytes key = firstLiving(from, end);
    if (key == null) {
      return null;
    }
    Leaf leaf = descend(key);
    int last = end.isEmpty() ? leaf.size() : leaf.lowerBound(end);
    int next = sub;
    int first = leaf.find(key);
    for (int i = first; i < last && (i == first || leaf.tails.get(i) == null); i++) {
      if (leaf.isLiving(i)) {
        key = i == first ? key : leaf.key(i);
        long place = Leaf.place(next++, key.length(), true);
        deleted.accept(push(leaf, i, key, revision, place, 0, 0, leaf.lease(i)));
      }
    }
    return successor(key);
  }

  /// Adds a version from a snapshot or from the change log.
  ///
  /// @throws IllegalArgumentException if the key has a version that is not older
  public Version restore(KeyValue kv, int sub) {
    beforeCopyOfKey(kv.key().length());
    Leaf leaf = descendForInsert(kv.key());
    int at = leaf.find(kv.key());
    if (at >= 0 && !isOlder(leaf, at, kv.modRevision(), sub)) {
      throw new IllegalArgumentException(
          "versions of key %s are not in order: %d, then %d"
              .formatted(kv.key(), leaf.revision(at), kv.modRevision()));
    }
    leaf.delta = null; // another store's versions may have gaps, which those of a delta have not
    long place = Leaf.place(sub, kv.key().length() + kv.value().length(), kv.isDeletion());
    return push(
        leaf, at, kv.key(), kv.modRevision(), place, kv.createRevision(), kv.version(), kv.lease());
  }

  private static boolean isOlder(Leaf leaf, int at, long revision, int sub) {
    return leaf.revision(at) < revision
        || (leaf.revision(at) == revision && Leaf.sub(leaf.place(at)) < sub);
  }

  private Version push(
      Leaf leaf,
      int found,
      Bytes key,
      long revision,
      long place,
      long createRevision,
      long version,
      long lease) {
    int before = leaf.live();
    long bytesBefore = leaf.valueBytes();
    long leaseBefore = found < 0 ? 0 : leaf.livingLease(found);
    int at = found;
    if (at < 0) {
      at = -found - 1;
      leaf.insert(at, NodeKey.of(key));
      hadWideKeys |= key.length() > WIDE_KEY_BYTES;
      grow(KEY_MEMORY + key.length());
    } else {
      grow(OLDER_VERSION_MEMORY);
    }
    leaf.push(at, revision, place, createRevision, version, lease);
    if (usesNewestPages && leaf.age(at) > VersionRuns.VERSIONS_PER_PAGE) {
      leaf.older().moveToRuns(at);
    }
    if (leaseBefore != leaf.livingLease(at)) {
      leases().move(key, leaseBefore, leaf.livingLease(at));
    }
    hadLeases |= lease != 0;
    footprint += KeyValue.footprint(Leaf.length(place));
    adjustPath(leaf.live() - before, leaf.valueBytes() - bytesBefore);
    return Version.newest(leaf, at);
  }

  /// Adds a key that is greater than all others.
  ///
  /// @return false if it is not; nothing has changed then
  boolean append(KeyPages.Entry entry) {
    Bytes key = entry.key();
    Leaf leaf = appended != null && !appended.isFull() ? appended : descendForInsert(key);
    int at = -leaf.find(key) - 1;
    if (at != leaf.size() || !isLastLeaf()) {
      return false;
    }
    appended = leaf;
    push(
        leaf,
        -at - 1,
        key,
        entry.revision(),
        entry.place(),
        entry.createRevision(),
        entry.version(),
        entry.lease());
    if (entry.older().length > 0) {
      leaf.older().set(at, entry.older());
      grow((long) OLDER_VERSION_MEMORY * leaf.age(at));
      for (int i = 0; i < leaf.age(at); i++) {
        footprint += KeyValue.footprint(Leaf.length(leaf.place(at, i)));
      }
    }
    return true;
  }

  private void grow(long bytes) {
    memory += bytes;
    changed += bytes;
  }

  private boolean isLastLeaf() {
    for (int level = 0; level < depth; level++) {
      if (slots[level] < branch(level).size() - 1) {
        return false;
      }
    }
    return true;
  }

  // ---- compaction

  /// Drops the versions that no reader at `revision` or later needs, of some neighbouring keys from
  /// `from` on, and keys of which none is left.
  ///
  /// @return where to continue; null after the last key. The same one if it [#waitsForNodes]
  public @Nullable KeyPosition compact(KeyPosition from, long revision) {
    KeyPosition next = null;
    int level = 0;
    waitsForNodes = false;
    for (NodeRef ref = root; ref.mayHaveObsolete(revision); ) {
      switch (ref.ifInMemory()) {
        case null -> {
          waitsForNodes = true;
          return from;
        }
        case Branch branch -> {
          int slot = from.slotInMemory(branch);
          if (slot < 0) {
            waitsForNodes = true;
            return from;
          }
          compactedSlots[level++] = slot;
          next = slot + 1 < branch.size() ? new KeyPosition(branch.bound(slot + 1)) : next;
          ref = branch.ref(slot);
        }
        case VersionPage _ -> throw new InvariantViolation("a branch refers to a page of versions");
        case Leaf leaf when !leaf.hasVersionsInMemory(revision) -> {
          waitsForNodes = true;
          return from;
        }
        case Leaf leaf -> {
          countDeletionsAt(leaf, revision);
          if (hasObsolete(leaf, revision)) {
            compact(descend(compactedSlots), revision);
          }
          return next;
        }
      }
    }
    return next;
  }

  /// Whether the last step of a compaction stopped at a node or tail that is not in memory.
  public boolean waitsForNodes() {
    return waitsForNodes;
  }

  private void compact(Leaf leaf, long revision) {
    int before = leaf.live();
    long bytesBefore = leaf.valueBytes();
    for (int i = leaf.size() - 1; i >= 0; i--) {
      compact(leaf, i, revision);
    }
    InvariantViolation.unless(
        footprint >= 0 && memory >= 0, "a compaction has dropped more than the tree had");
    leaf.trim();
    renewBound(leaf);
    adjustPath(leaf.live() - before, leaf.valueBytes() - bytesBefore);
    shrink(leaf);
  }

  /// As [#compact(KeyPosition, long)], for all keys of a tree without files.
  public void compactAll(long revision) {
    for (KeyPosition next = KeyPosition.first(); next != null; ) {
      next = compact(next, revision);
    }
  }

  /// Grows by the memory of each key that [#compact(KeyPosition, long)] keeps only because it was
  /// deleted at exactly that revision.
  public long keptDeletions() {
    return keptDeletions;
  }

  /// How many versions compactions have dropped from this object.
  public long droppedVersions() {
    return droppedVersions;
  }

  private void countDeletionsAt(Leaf leaf, long revision) {
    for (int i = 0; leaf.live() < leaf.size() && i < leaf.size(); i++) {
      if (!leaf.isLiving(i) && leaf.revision(i) == revision) {
        keptDeletions += KEY_MEMORY + leaf.keyLength(i);
      }
    }
  }

  private static boolean hasObsolete(Leaf leaf, long revision) {
    if (leaf.hasOnlyLivingVersions()) {
      return false;
    }
    for (int i = 0; i < leaf.size(); i++) {
      if (Version.newest(leaf, i).firstNeeded(revision) > 0) {
        return true;
      }
    }
    return false;
  }

  private void compact(Leaf leaf, int at, long revision) {
    Version newest = Version.newest(leaf, at);
    int first = newest.firstNeeded(revision);
    int older = Math.min(first, newest.age());
    droppedVersions += first > older ? older + 1 : older;
    if (older > 0) {
      footprint -= leaf.older().drop(at, older) + older * KeyValue.footprint(0);
      memory -= (long) OLDER_VERSION_MEMORY * older;
    }
    if (first > older) {
      footprint -= KeyValue.footprint(Leaf.length(leaf.place(at)));
      memory -= KEY_MEMORY + leaf.keyLength(at);
      leaf.remove(at);
    }
  }

  private void adjustPath(int keys, long bytes) {
    if (keys != 0 || bytes != 0) {
      for (int level = 0; level < depth; level++) {
        branch(level).adjust(slots[level], keys, bytes);
      }
    }
  }

  /// Descends to the leaf for `key` and copies nodes of earlier epochs on the way.
  private Leaf descend(Bytes key) {
    beginPath();
    Node node = ownedRoot();
    while (node instanceof Branch branch) {
      int slot = branch.slot(key);
      node = step(branch, slot);
    }
    return (Leaf) node;
  }

  /// As [#descend(Bytes)], by the position in each branch.
  private Leaf descend(int[] positions) {
    beginPath();
    Node node = ownedRoot();
    while (node instanceof Branch branch) {
      node = step(branch, positions[depth]);
    }
    return (Leaf) node;
  }

  /// As [#descend(Bytes)], but also splits full nodes, so that the leaf has space for one more key
  /// and each branch for one more child.
  private Leaf descendForInsert(Bytes key) {
    beginPath();
    Node node = ownedRoot();
    if (node.isFull()) {
      Branch above = Branch.above(node, epoch);
      root = above.ref;
      splitChild(above, 0, key);
      node = above;
    }
    while (node instanceof Branch branch) {
      int slot = branch.slot(key);
      if (branch.child(slot).isFull()) {
        splitChild(branch, slot, key);
        slot = branch.slot(key);
      }
      node = step(branch, slot);
    }
    return (Leaf) node;
  }

  private Node step(Branch branch, int slot) {
    Node child = branch.child(slot);
    if (child.epoch != epoch) {
      child = replaced(child);
      branch.set(slot, child);
    }
    path[depth] = branch;
    slots[depth] = slot;
    depth++;
    return child;
  }

  private Node ownedRoot() {
    Node node = owned(root());
    root = node.ref;
    return node;
  }

  private Node owned(Node node) {
    return node.epoch == epoch ? node : replaced(node);
  }

  private Node replaced(Node node) {
    count(node);
    if (node.epoch <= checkpointed) {
      long bytes = node.memory();
      long excess = Math.max(largestExcess, bytes - USUAL_NODE_MEMORY);
      changed += bytes - (excess - largestExcess);
      largestExcess = excess;
    }
    boolean isBeingWritten = node.epoch <= checkpointed && node.ref.stored() == null;
    Node copy = node.copy(epoch);
    if (isBeingWritten) {
      copy.delta = Delta.awaiting(node.wholePage, copy.delta);
    }
    return copy;
  }

  /// This node leaves the tree.
  private void count(Node node) {
    if (node.ref.replaced()) {
      long bytes = node.memory() + node.tails.unwrittenMemory();
      readers.replaced(node.epoch, bytes);
      copies.replaced(node.epoch, bytes);
    }
  }

  /// Splits a full child in the middle, or at its end if `key` is greater than all its keys, so
  /// that keys inserted in order fill their nodes.
  private void splitChild(Branch branch, int slot, Bytes key) {
    Node left = owned(branch.child(slot));
    boolean last = slot == branch.size() - 1 && key.compareTo(lastKey(left).head()) > 0;
    int from = last && left.size() == Node.CAPACITY ? left.size() - 1 : left.size() / 2;
    NodeKey bound = boundBefore(left, from);
    if (left instanceof Leaf && bound.tail() != null) {
      long bytes = bound.head().length() + bound.tail().unwrittenMemory();
      boundMemory += bytes;
      changed += bytes;
    }
    Node right = left.split(from, epoch);
    branch.set(slot, left);
    branch.insert(slot + 1, bound, right);
  }

  /// The shortest bound between a position and the one before it.
  private static NodeKey boundBefore(Node node, int at) {
    NodeKey first = firstKey(node, at);
    return node instanceof Leaf leaf
        ? first.prefix(first.commonPrefixLength(leaf.nodeKey(at - 1)) + 1)
        : first;
  }

  private static NodeKey firstKey(Node node, int at) {
    return switch (node) {
      case Leaf leaf -> leaf.nodeKey(at);
      case Branch branch -> branch.bound(at);
    };
  }

  /// For a branch, a lower bound of the keys in its last child.
  private static NodeKey lastKey(Node node) {
    return firstKey(node, node.size() - 1);
  }

  /// Keeps the lower bound of the current leaf a prefix of its first key. Otherwise the files would
  /// show a removed key, or its beginning, for ever. A bound that has the key's whole head stays,
  /// since comparing the tails may need a disk.
  private void renewBound(Leaf leaf) {
    int level = levelOfBound(depth);
    if (level >= 0 && leaf.size() > 0) {
      NodeKey first = leaf.nodeKey(0);
      Bytes bound = branch(level).bound(slots[level]).head();
      int length = bound.commonPrefixLength(first.head()) + 1;
      if (length <= bound.length() && length < NodeKey.HEAD_BYTES) {
        branch(level).setBound(slots[level], first.prefix(length));
      }
    }
  }

  /// The level of the branch with the lower bound of a node on the path; -1 if it has none.
  private int levelOfBound(int levelOfNode) {
    int level = levelOfNode - 1;
    while (level >= 0 && slots[level] == 0) {
      level--;
    }
    return level;
  }

  /// Merges the current leaf, and the branches above it, with neighbours if they are small.
  private void shrink(Leaf leaf) {
    Node node = leaf;
    for (int level = depth - 1; level >= 0 && node.size() < SMALL; level--) {
      Branch parent = branch(level);
      int above = node.size() == 0 && slots[level] == 0 ? levelOfBound(level) : -1;
      if (above >= 0 && parent.size() > 1) {
        branch(above).setBound(slots[above], parent.bound(1)); // see renewBound
      }
      join(parent, slots[level], node);
      node = parent;
    }
    while (root.ifInMemory() instanceof Branch top && top.size() <= 1) {
      root = top.size() == 1 ? top.ref(0) : new Leaf(epoch, new NodeRef()).ref;
    }
  }

  /// Merges a small child with a neighbour if both fit into one node, and removes it if it is
  /// empty.
  private void join(Branch parent, int slot, Node child) {
    if (child.size() == 0) {
      parent.remove(slot);
    } else if (slot > 0 && fits(parent.ref(slot - 1), child)) {
      merge(parent, slot - 1, owned(parent.child(slot - 1)), child);
    } else if (slot + 1 < parent.size() && fits(parent.ref(slot + 1), child)) {
      merge(parent, slot, child, parent.child(slot + 1));
    }
  }

  /// A neighbour is not worth reading it.
  private static boolean fits(NodeRef neighbour, Node node) {
    return neighbour.ifInMemory() instanceof Node other
        && other.size() + node.size() <= Node.CAPACITY
        && other.keyBytes() + node.keyBytes() <= Node.KEY_BYTES_MAX;
  }

  private void merge(Branch parent, int slot, Node left, Node right) {
    count(right);
    left.append(parent.bound(slot + 1), right);
    parent.remove(slot + 1);
    parent.set(slot, left);
  }

  private Branch branch(int level) {
    Branch branch = path[level];
    assert branch != null;
    return branch;
  }
}
