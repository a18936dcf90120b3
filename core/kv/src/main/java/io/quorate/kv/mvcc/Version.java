package io.quorate.kv.mvcc;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import org.jspecify.annotations.Nullable;

/// What is in memory of a version of a key. Its value is in the [ChangeLog].
///
/// The versions of a key have positions, from 0 for the oldest one that is still needed to [#age]
/// of the newest. From a view, a version is immutable. One from the [KeyTree] itself is valid until
/// the tree changes.
public final class Version {
  private final Leaf leaf;
  private final int at;
  private final int position;

  private Version(Leaf leaf, int at, int position) {
    this.leaf = leaf;
    this.at = at;
    this.position = position;
  }

  /// The newest version of the key at this position of a leaf.
  static Version newest(Leaf leaf, int at) {
    return new Version(leaf, at, leaf.age(at));
  }

  /// For a long key, this may wait for a disk.
  public Bytes key() {
    return leaf.key(at);
  }

  /// The key, cut after about 4 KiB. Reads no file.
  public Bytes keyHead() {
    return leaf.nodeKey(at).head();
  }

  /// Whether [#key] may need a file.
  public boolean hasLongKey() {
    return keyLength() >= NodeKey.HEAD_BYTES;
  }

  public int keyLength() {
    return leaf.keyLength(at);
  }

  /// Whether both versions keep the same leaf in memory.
  public boolean sharesLeafWith(Version other) {
    return leaf == other.leaf;
  }

  /// The number of older versions.
  public int age() {
    return position;
  }

  /// Whether this is the newest version of its key.
  public boolean isNewest() {
    return position == leaf.age(at);
  }

  private long place() {
    return place(position);
  }

  /// That of the version at another position; see [Leaf].
  long place(int other) {
    return leaf.place(at, other);
  }

  /// The revision of the change that has made this version.
  public long revision() {
    return revision(position);
  }

  /// That of the version at another position.
  long revision(int other) {
    return leaf.revision(at, other);
  }

  /// The position of this change among those of the same revision, from 0.
  public int sub() {
    return Leaf.sub(place());
  }

  /// The length of key and value.
  public int length() {
    return Leaf.length(place());
  }

  public boolean isDeletion() {
    return Leaf.isDeletion(place());
  }

  // ---- only known of the newest version of a key

  /// The revision in which the key was created.
  public long createRevision() {
    requireNewest();
    return leaf.createRevision(at);
  }

  /// The number of puts since the key was created.
  public long version() {
    requireNewest();
    return leaf.version(at);
  }

  /// The lease to which the key is attached, 0 for none. Of a deletion, the one before it.
  public long lease() {
    requireNewest();
    return leaf.lease(at);
  }

  /// The sum of the [#length] of all older versions. Reads no page of versions.
  public long olderLength() {
    requireNewest();
    return leaf.olderLength(at);
  }

  /// Writes all versions of the key, as in [KeyPages].
  void encodeAll(Encoder out) {
    KeyPages.encodeVersions(out, leaf, at, 0);
  }

  private void requireNewest() {
    if (!isNewest()) {
      throw new IllegalStateException("an older version does not know its numbers");
    }
  }

  // ---- other versions of the same key

  /// Returns the version at another position.
  public Version at(int other) {
    return other == position ? this : new Version(leaf, at, other);
  }

  /// Returns the next older version.
  public @Nullable Version previous() {
    return position == 0 ? null : at(position - 1);
  }

  /// Returns the living version before the revision of this one, null if there is none.
  public @Nullable Version replaced() {
    Version before = newestUpTo(revision() - 1);
    return before == null || before.isDeletion() ? null : before;
  }

  /// Returns the version that this change has made; null if it is not needed any more.
  public @Nullable Version find(long revision, int sub) {
    Version found = newestUpTo(revision);
    while (found != null && found.revision() == revision && found.sub() > sub) {
      found = found.previous();
    }
    return found != null && found.revision() == revision && found.sub() == sub ? found : null;
  }

  /// As [#find], but null also if a compaction has made the version obsolete. Only for the newest
  /// version of a key.
  public @Nullable Version findNeeded(long revision, int sub, long compactRevision) {
    Version found = find(revision, sub);
    return found != null && found.age() >= firstNeeded(compactRevision) ? found : null;
  }

  /// Returns the newest version up to `revision`, even if it is a deletion.
  public @Nullable Version newestUpTo(long revision) {
    int found = positionUpTo(revision);
    return found < 0 ? null : at(found);
  }

  /// Returns the version that a reader at `revision` sees, which is the newest one up to it. Null
  /// if there is none or if it is a deletion.
  public @Nullable Version visibleAt(long revision) {
    Version newest = newestUpTo(revision);
    return newest == null || newest.isDeletion() ? null : newest;
  }

  private int positionUpTo(long revision) {
    if (revision() <= revision) {
      return position;
    }
    return Math.min(position, leaf.olderUpTo(at, revision));
  }

  /// Returns the position of the oldest version that readers at `revision` and later need. All
  /// versions are obsolete if it is greater than [#age].
  ///
  /// A deletion at exactly `revision` is needed, because a watch may still start there; an older
  /// one is not.
  public int firstNeeded(long revision) {
    Version visible = newestUpTo(revision);
    if (visible == null) {
      return 0;
    }
    boolean isObsolete = visible.isDeletion() && visible.revision() < revision;
    return isObsolete ? visible.position + 1 : visible.position;
  }
}
