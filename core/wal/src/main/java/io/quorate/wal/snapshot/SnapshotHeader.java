package io.quorate.wal.snapshot;

import io.quorate.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The content of the first block of a snapshot file.
///
/// ```
/// version 1: magic u64 | group u64 | index u64 | metadata
/// version 2: magic u64 | group u64 | index u64 | count u32 | count * (number u64 | length u64 | digest u64) | metadata
/// ```
///
/// The magic number ends with the version. Only a snapshot that needs state files has version 2.
///
/// @param files the state files that the snapshot needs
/// @param metadata what the caller wants to read without the content
record SnapshotHeader(long group, long index, List<FileReference> files, Bytes metadata) {
  /// The newest version.
  static final int VERSION = 2;

  private static final long MAGIC = 0x51534e4150310000L;
  private static final int PREFIX_BYTES = 24;
  private static final int FILE_BYTES = 24;

  SnapshotHeader {
    files = List.copyOf(files);
  }

  SnapshotHeader withFiles(List<FileReference> others) {
    return new SnapshotHeader(group, index, others, metadata);
  }

  /// The first block of the file.
  ByteBuffer encode() {
    int table = files.isEmpty() ? 0 : Integer.BYTES + files.size() * FILE_BYTES;
    ByteBuffer bytes = ByteBuffer.allocate(PREFIX_BYTES + table + metadata.length());
    bytes.putLong(MAGIC + (files.isEmpty() ? 1 : VERSION)).putLong(group).putLong(index);
    if (!files.isEmpty()) {
      bytes.putInt(files.size());
      files.forEach(
          file -> bytes.putLong(file.number()).putLong(file.length()).putLong(file.digest()));
    }
    metadata.writeTo(bytes);
    if (bytes.position() > Block.BODY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a snapshot cannot name %d state files".formatted(files.size()));
    }
    return new Block(Block.Kind.HEAD, bytes.flip()).encode(0);
  }

  /// What the first block adds to the checksum of the whole file. It does not depend on the numbers
  /// of the state files, which differ from node to node.
  int checksum() {
    return Block.checksum(
        withFiles(files.stream().map(file -> file.withNumber(0)).toList()).encode());
  }

  /// Returns nothing if the block is not the first one of this snapshot, or has a later version.
  static Optional<SnapshotHeader> decode(Block block, long group, long index) {
    ByteBuffer in = block.bytes().duplicate();
    if (block.kind() != Block.Kind.HEAD || in.remaining() < PREFIX_BYTES) {
      return Optional.empty();
    }
    long version = in.getLong() - MAGIC;
    if (version < 1 || version > VERSION || in.getLong() != group || in.getLong() != index) {
      return Optional.empty();
    }
    List<FileReference> files = new ArrayList<>();
    if (version == VERSION) {
      int count = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (count < 0 || in.remaining() / FILE_BYTES < count) {
        return Optional.empty();
      }
      for (int i = 0; i < count; i++) {
        files.add(new FileReference(group, in.getLong(), in.getLong(), in.getLong()));
      }
    }
    return Optional.of(new SnapshotHeader(group, index, files, Bytes.copyOf(in, in.remaining())));
  }
}
