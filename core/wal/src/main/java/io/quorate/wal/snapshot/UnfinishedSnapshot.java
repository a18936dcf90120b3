package io.quorate.wal.snapshot;

import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// A snapshot that is written block by block. [#finish] completes it, [#abandon] removes it.
///
/// The blocks of another member's snapshot are those of its own file, and then those of the state
/// files that it needs. The state files get names of this node, and the header is changed
/// accordingly. Files that are here already, from an earlier snapshot of the same member, are not
/// received again: [#length] skips them.
///
/// Not thread-safe.
public final class UnfinishedSnapshot {
  private final SnapshotStore store;
  private final Disk disk;
  private final long group;
  private final long index;
  private final String name;
  private final DiskFile file;

  /// The present name of the file.
  private String present;

  /// The length of the snapshot's own file.
  private long length;

  private long synced;

  /// Whether the snapshot's own file is complete.
  private boolean hasEnd;

  /// The checksum over the checksums of all blocks of the snapshot's own file.
  private final CRC32C sum = new CRC32C();

  /// Whether this node takes the snapshot itself.
  private boolean isOwn;

  /// The state files that the snapshot needs.
  private List<FileReference> needed = List.of();

  /// Those that other snapshots on this disk need, too.
  private final Set<FileReference> shared = new HashSet<>();

  /// Those that are complete and that only this snapshot needs.
  private final Set<FileReference> owned = new LinkedHashSet<>();

  /// Those that are here and complete, in order.
  private final List<StateFile.Part> complete = new ArrayList<>();

  /// The next one, which is being received.
  private Optional<StateFile> receiving = Optional.empty();

  UnfinishedSnapshot(SnapshotStore store, Disk disk, long group, long index, String unfinished)
      throws IOException {
    this.store = store;
    this.disk = disk;
    this.group = group;
    this.index = index;
    this.name = Snapshot.name(group, index);
    this.present = unfinished;
    this.file = disk.create(unfinished);
  }

  long group() {
    return group;
  }

  long index() {
    return index;
  }

  /// The present name of the file.
  String file() {
    return present;
  }

  /// The checksum that the last block must hold. Blocks are fetched one by one, and their source
  /// may replace its snapshot meanwhile by another one of the same index: the same state, encoded
  /// differently.
  int sum() {
    return (int) sum.getValue();
  }

  /// The length of all appended blocks: the offset of the next one.
  public long length() {
    return length
        + complete.stream().mapToLong(StateFile.Part::length).sum()
        + receiving.map(StateFile::length).orElse(0L);
  }

  /// The state files that the snapshot needs, if it is another member's and all blocks were
  /// appended.
  public List<StateFile.Part> files() {
    return List.copyOf(complete);
  }

  private boolean isComplete() {
    return hasEnd && (isOwn || complete.size() == needed.size());
  }

  /// Writes the first block of a snapshot that this node takes itself. The state files that it
  /// needs are durable.
  void begin(SnapshotHeader header) throws IOException {
    isOwn = true;
    needed = header.files();
    write(Block.Kind.HEAD, header.encode(), header.checksum());
  }

  // ---- blocks of another member

  /// Appends blocks that [SnapshotStore#blocks] has returned.
  ///
  /// @return whether the snapshot is complete
  /// @throws DamagedSnapshotException if a block is invalid or is not the next one. The blocks
  ///   before it were written
  /// @throws DiskFullException if there is no room
  public boolean append(ByteBuffer encoded) throws IOException {
    ByteBuffer rest = encoded.slice();
    do {
      if (hasEnd) {
        appendPage(rest);
      } else {
        appendFirst(rest);
      }
    } while (rest.hasRemaining());
    return isComplete();
  }

  private void appendFirst(ByteBuffer blocks) throws IOException {
    Block block = Block.decode(blocks, disk.path(present), length);
    boolean first = length == 0;
    if (first != (block.kind() == Block.Kind.HEAD) || block.kind() == Block.Kind.PAGE) {
      throw new DamagedSnapshotException(
          disk.path(present), length, "a block of kind %s does not follow".formatted(block.kind()));
    }
    if (block.kind() == Block.Kind.END && !block.endsWith(sum())) {
      throw new DamagedSnapshotException(
          disk.path(present), length, "the blocks before it belong to different files");
    }
    ByteBuffer encoded = blocks.slice(blocks.position(), block.length());
    Optional<SnapshotHeader> header =
        first ? SnapshotHeader.decode(block, group, index) : Optional.empty();
    if (header.isPresent()) {
      SnapshotHeader own = renumbered(header.get());
      needed = own.files();
      write(block.kind(), own.encode(), own.checksum());
    } else {
      write(block.kind(), encoded);
    }
    blocks.position(blocks.position() + encoded.capacity());
    if (hasEnd) {
      beginFiles();
    }
  }

  /// Replaces the numbers of the state files by those of files with the same content on this disk,
  /// or by new ones. Equal files stay separate, since each may be the copy of the other.
  private SnapshotHeader renumbered(SnapshotHeader header) throws IOException {
    List<FileReference> kept = store.reusableFiles().takeKept(group);
    owned.addAll(kept);
    if (!header.files().isEmpty()) {
      shared.addAll(store.reusableFiles().shared(group, header.files()));
    }
    List<FileReference> present = Stream.concat(kept.stream(), shared.stream()).toList();
    List<FileReference> renumbered = new ArrayList<>();
    for (FileReference file : header.files()) {
      renumbered.add(
          present.stream()
              .filter(each -> each.hasContentOf(file) && !renumbered.contains(each))
              .findFirst()
              .orElseGet(() -> file.withNumber(store.newFileNumber())));
    }
    for (FileReference file : kept) {
      if (!renumbered.contains(file)) {
        owned.remove(file);
        store.deleteFile(file.name());
      }
    }
    return header.withFiles(renumbered);
  }

  /// Completes the present state file if it has its length, and begins the next one.
  private void beginFiles() throws IOException {
    while (complete.size() < needed.size()) {
      FileReference next = needed.get(complete.size());
      if (shared.contains(next) || owned.contains(next)) {
        complete.add(StateFile.open(disk, next));
        continue;
      }
      if (receiving.isEmpty()) {
        receiving = Optional.of(store.createFile(group, next.number()));
      }
      if (receiving.get().length() < next.length()) {
        return;
      }
      complete.add(receiving.get().sync());
      receiving = Optional.empty();
      owned.add(next);
    }
  }

  private void appendPage(ByteBuffer blocks) throws IOException {
    if (complete.size() == needed.size()) {
      throw new DamagedSnapshotException(disk.path(present), length(), "no block follows");
    }
    StateFile target = receiving.orElseThrow();
    FileReference expected = needed.get(complete.size());
    String path = disk.path(target.name());
    Block block = Block.decode(blocks, path, target.length());
    ByteBuffer encoded = blocks.slice(blocks.position(), block.length());
    long end = target.length() + block.length();
    if (block.kind() != Block.Kind.PAGE
        || end > expected.length()
        || (end == expected.length()
            && Block.addTo(target.digest(), encoded) != expected.digest())) {
      throw new DamagedSnapshotException(
          path, target.length(), "the blocks before it belong to different files");
    }
    target.appendBlock(encoded);
    blocks.position(blocks.position() + encoded.capacity());
    beginFiles();
  }

  // ---- writing

  /// Appends a block that was encoded for this offset.
  void write(Block.Kind kind, ByteBuffer block) throws IOException {
    write(kind, block, Block.checksum(block));
  }

  private void write(Block.Kind kind, ByteBuffer block, int checksum) throws IOException {
    int bytes = block.remaining();
    sum.update(ByteBuffer.allocate(Integer.BYTES).putInt(checksum).flip());
    file.write(block, length);
    length += bytes;
    if (length - synced >= StateFile.BYTES_PER_SYNC) {
      file.sync();
      synced = length;
    }
    hasEnd = kind == Block.Kind.END;
  }

  /// Completes the snapshot. It is durable when this method returns.
  ///
  /// @throws DiskFullException if there is no room. If another snapshot had the same name, it is
  ///   still there
  /// @throws IOException if the disk has failed. It is unknown which snapshot the next start finds,
  ///   so no state file may be deleted, and this node has to stop
  /// @throws IllegalStateException if the last block is missing
  public Snapshot finish() throws IOException {
    if (!isComplete()) {
      throw new IllegalStateException(disk.path(present) + " is not complete");
    }
    file.sync();
    file.close();
    boolean replaces = disk.contains(name);
    Snapshot finished = new Snapshot(group, index, length, needed);
    store.endCopy(finished);
    String unfinished = present;
    disk.rename(unfinished, name);
    present = name;
    try {
      disk.sync();
      store.finished(group, index);
    } catch (IOException e) {
      if (e instanceof DiskFullException && !replaces) {
        takeNameBack(unfinished);
      }
      throw present.equals(name)
          ? new IOException("%s: %s".formatted(disk.path(name), e.getMessage()), e)
          : e;
    }
    return finished;
  }

  /// Otherwise the next start would begin with a snapshot that nobody knew, and whose state files
  /// may have been deleted since. Renaming needs less than deleting.
  private void takeNameBack(String unfinished) throws IOException {
    try {
      disk.rename(name, unfinished);
      present = unfinished;
      store.tookNameBack();
    } catch (DiskFullException _) {
      // It keeps its name, and this node has to stop.
    }
  }

  /// As [#abandon], but the next snapshot of the group that is received can use the state files
  /// that are complete. To be called if the source has failed, or has no longer the snapshot.
  public void interrupt() throws IOException {
    store.reusableFiles().keep(group, List.copyOf(owned));
    owned.clear();
    abandon();
  }

  /// Removes the files. A snapshot that has its name stays: it may have replaced another one from
  /// which the log continues, and nothing else holds the state before.
  public void abandon() throws IOException {
    try {
      file.close();
    } catch (DiskFullException _) {
      // The file is deleted anyway.
    }
    if (!present.equals(name)) {
      try {
        disk.delete(present);
        if (!owned.isEmpty()) {
          disk.sync(); // the name may be durable, and must not outlast the files
        }
        for (FileReference each : owned) {
          store.deleteFile(each.name());
        }
        if (receiving.isPresent()) {
          store.deleteFile(receiving.get().name());
        }
      } catch (DiskFullException _) {
        // A later start removes them.
      }
    }
  }
}
