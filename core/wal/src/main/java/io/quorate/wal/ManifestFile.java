package io.quorate.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The file that holds the [Manifest], by which any missing segment is detected.
///
/// The manifest is stored in two slots, each in a block of its own with a generation and a
/// checksum. The valid slot with the higher generation counts. The slots are written and synced one
/// after the other, so a crash leaves at least one intact, and one damaged slot loses nothing.
/// Writing needs no new space, so a log on a full disk can still drop old segments.
///
/// ```
/// slot  magic u64, version u32, segment bytes u32, cluster u64, node u64, incarnation u64,
///       generation u64, first u64, last u64, durable segment u64, durable offset u64, checksum u32,
///       unused u32, remains segment u64, remains offset u64, checksum of the two u32
/// ```
///
/// The *remains* fields are set only while [TailRepair] removes an incomplete tail. They name its
/// end.
final class ManifestFile implements AutoCloseable {
  static final String NAME = "manifest";

  private static final long MAGIC = 0x51554f524d414e31L;
  private static final int SLOT_BYTES = 4096;
  private static final int SUM_AT = 80;
  private static final int REMAINS_AT = 88;
  private static final int REMAINS_BYTES = 16;

  private final String path;
  private final DiskFile file;
  private long generation;

  private ManifestFile(String path, DiskFile file, long generation) {
    this.path = path;
    this.file = file;
    this.generation = generation;
  }

  /// The manifest and its file.
  ///
  /// @param remains the end of a tail whose removal was not finished
  record Loaded(ManifestFile file, Manifest manifest, Optional<Position> remains) {}

  /// Creates the file of a new log. Removes it if that fails.
  static ManifestFile create(Disk disk, Manifest manifest) throws IOException {
    try {
      return replace(disk, manifest);
    } catch (IOException e) {
      Segment.discard(disk, List.of(NAME));
      throw e;
    }
  }

  /// Creates the file, or replaces an existing one. It is written under another name first, so that
  /// it is never incomplete.
  static ManifestFile replace(Disk disk, Manifest manifest) throws IOException {
    String unfinished = NAME + Segment.UNFINISHED;
    DiskFile file = disk.create(unfinished);
    try {
      file.write(ByteBuffer.allocate(2 * SLOT_BYTES), 0);
      ManifestFile made = new ManifestFile(disk.path(NAME), file, 0);
      made.write(manifest);
      disk.rename(unfinished, NAME);
      disk.sync();
      return made;
    } catch (IOException e) {
      file.close();
      Segment.discard(disk, List.of(unfinished));
      throw e;
    }
  }

  static Loaded load(Disk disk) throws IOException {
    String path = disk.path(NAME);
    if (!disk.list().contains(NAME)) {
      throw new DamagedLogException(path, 0, "the manifest is missing, but there are segments");
    }
    DiskFile file = disk.open(NAME);
    try {
      Optional<ByteBuffer> newest = newest(slot(file, 0), slot(file, 1));
      if (newest.isEmpty()) {
        throw new DamagedLogException(
            path, 0, "neither copy of the manifest can be read and matches its checksum");
      }
      ByteBuffer slot = newest.get();
      if (slot.getInt(8) != Segment.VERSION) {
        throw new UnsupportedLogException(path, slot.getInt(8), Segment.VERSION);
      }
      return new Loaded(
          new ManifestFile(path, file, slot.getLong(40)), decode(slot), remains(slot));
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /// Empty if the slot cannot be read or its checksum does not match.
  private static Optional<ByteBuffer> slot(DiskFile file, int index) throws IOException {
    ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
    try {
      file.readTwice(slot, (long) index * SLOT_BYTES);
    } catch (UnreadableException _) {
      return Optional.empty();
    }
    boolean valid = slot.getLong(0) == MAGIC && slot.getInt(SUM_AT) == checksum(slot, 0, SUM_AT);
    return valid ? Optional.of(slot) : Optional.empty();
  }

  private static Optional<ByteBuffer> newest(Optional<ByteBuffer> a, Optional<ByteBuffer> b) {
    if (a.isEmpty() || b.isEmpty()) {
      return a.or(() -> b);
    }
    return a.get().getLong(40) > b.get().getLong(40) ? a : b;
  }

  private static Manifest decode(ByteBuffer slot) {
    return new Manifest(
        new Identity(slot.getLong(16), slot.getLong(24), slot.getLong(32)),
        slot.getInt(12),
        slot.getLong(48),
        slot.getLong(56),
        new Position(slot.getLong(64), slot.getLong(72)));
  }

  private static Optional<Position> remains(ByteBuffer slot) {
    Position end = new Position(slot.getLong(REMAINS_AT), slot.getLong(REMAINS_AT + Long.BYTES));
    int checksum = slot.getInt(REMAINS_AT + REMAINS_BYTES);
    return end.segment() > 0 && checksum == checksum(slot, REMAINS_AT, REMAINS_BYTES)
        ? Optional.of(end)
        : Optional.empty();
  }

  /// Makes `manifest` the durable one.
  void write(Manifest manifest) throws IOException {
    write(manifest, Optional.empty());
  }

  /// As [#write(Manifest)], and records that the bytes from the end of the log to `remains` are
  /// being set to zero.
  void write(Manifest manifest, Optional<Position> remains) throws IOException {
    writeSlot(manifest, remains);
    writeSlot(manifest, remains);
  }

  private void writeSlot(Manifest manifest, Optional<Position> remains) throws IOException {
    generation++;
    ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
    slot.putLong(MAGIC).putInt(Segment.VERSION).putInt(manifest.segmentBytes());
    slot.putLong(manifest.identity().clusterId()).putLong(manifest.identity().nodeId());
    slot.putLong(manifest.identity().incarnation()).putLong(generation);
    slot.putLong(manifest.first()).putLong(manifest.last());
    slot.putLong(manifest.durable().segment()).putLong(manifest.durable().offset());
    slot.putInt(checksum(slot, 0, SUM_AT));
    remains.ifPresent(end -> {
      slot.putLong(REMAINS_AT, end.segment()).putLong(REMAINS_AT + Long.BYTES, end.offset());
      slot.putInt(REMAINS_AT + REMAINS_BYTES, checksum(slot, REMAINS_AT, REMAINS_BYTES));
    });
    file.write(slot.clear(), generation % 2 * SLOT_BYTES);
    file.sync();
  }

  private static int checksum(ByteBuffer slot, int at, int length) {
    CRC32C crc = new CRC32C();
    crc.update(slot.slice(at, length));
    return (int) crc.getValue();
  }

  String path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
