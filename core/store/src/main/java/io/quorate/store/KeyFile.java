package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.Evictable;
import io.quorate.kv.mvcc.NodeFile;
import io.quorate.kv.mvcc.NodeRef;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/// Nodes of the keys' tree in two state files with the same pages. Nothing else on this disk could
/// replace a node: the log of changes has lost the deletions, and their keys would exist again.
///
/// ```
/// file = magic (u64) as the first page, then nodes (`NodePages`)
/// ```
final class KeyFile implements NodeFile {
  static final long MAGIC = 0x514b455953000002L;

  /// What a snapshot needs of both files.
  record Durable(KeyFile file, StateFile.Part first, StateFile.Part second) {
    List<StateFile.Part> parts() {
      return List.of(first, second);
    }
  }

  private final KeyFiles owner;
  private final long number;
  private final StateFile first;
  private final StateFile second;

  /// Whether the keys have moved to later files, or were replaced by others.
  private volatile boolean isRetired;

  private long length;

  KeyFile(KeyFiles owner, long number, StateFile first, StateFile second) {
    this.owner = owner;
    this.number = number;
    this.first = first;
    this.second = second;
  }

  void retire() {
    isRetired = true;
  }

  static boolean isInRetiredFile(Evictable page) {
    return ((KeyFile) Objects.requireNonNull(((NodeRef) page).stored()).oldest()).isRetired;
  }

  // ---- writing, by one thread at a time

  long append(ByteBuffer page) throws IOException {
    if (length == 0) {
      length = Long.BYTES;
      var _ = append(ByteBuffer.allocate(Long.BYTES).putLong(0, MAGIC));
    }
    length += page.remaining();
    long offset = first.append(page);
    var _ = second.append(page);
    return offset;
  }

  /// The length of the pages that this run has appended.
  long length() {
    return length;
  }

  Durable sync() throws IOException {
    return new Durable(this, first.sync(), second.sync());
  }

  // ---- reading

  @Override
  public long number() {
    return number;
  }

  @Override
  public Bytes read(long offset, int bytes, int position) {
    try {
      try {
        return first.readPart(offset, bytes, position);
      } catch (DamagedSnapshotException e) {
        owner.damaged(this, first, e);
        return readSecond(offset, bytes, position, e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read stored keys: " + e.getMessage(), e);
    }
  }

  private Bytes readSecond(long offset, int bytes, int position, DamagedSnapshotException ofFirst)
      throws IOException {
    try {
      return second.readPart(offset, bytes, position);
    } catch (DamagedSnapshotException e) {
      e.addSuppressed(ofFirst);
      owner.unreadable(this, e, e.isUnreadable() && ofFirst.isUnreadable());
      throw e;
    }
  }

  /// Also if the file is retired: the present keys may refer to it until the next snapshot, and
  /// without commands there is none.
  @Override
  public boolean hasRoom(boolean isScan) {
    return owner.cache().hasRoom(isScan);
  }

  @Override
  public void cache(NodeRef node, long memory) {
    owner.cache().add(node, memory);
  }

  @Override
  public String toString() {
    return first.toString();
  }
}
