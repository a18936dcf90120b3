package io.quorate.wal.snapshot;

import java.nio.ByteBuffer;

/// Binds the blocks of a [StateFile] to that file. On the disk, the checksum of each block is
/// combined with the seal, which follows from the group and the number of the file. So a block of
/// any other file is invalid there, also of another member or cluster.
///
/// ```
/// number, version 1:  a counter
/// number, version 2:  0 | 1 | counter, 30 bits | tag of the disk, 32 bits
/// ```
///
/// The random tag keeps the numbers of different nodes apart. Files of version 1 have no seal.
/// Blocks travel between members without it, so members of all releases can exchange them.
///
/// @param bits 0 for a file without a seal
record Seal(int bits) {
  /// The newest version of state files.
  static final int VERSION = 2;

  static final Seal NONE = new Seal(0);

  private static final long SEALED = 1L << 62;
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  static Seal of(long group, long number) {
    if (number < SEALED) {
      return NONE;
    }
    long mixed = (group * MULTIPLIER ^ number) * MULTIPLIER;
    mixed = (mixed ^ mixed >>> 32) * MULTIPLIER;
    return new Seal((int) (mixed >>> 32) | 1);
  }

  static Seal of(FileReference file) {
    return of(file.group(), file.number());
  }

  /// The number of a new file, which is higher than that of the last one.
  static long numberAfter(long last, int tag) {
    long counter = (Math.max(last, SEALED) >>> Integer.SIZE) + 1;
    return counter << Integer.SIZE | Integer.toUnsignedLong(tag);
  }

  /// Adds the seal to an encoded block, or removes it.
  void toggle(ByteBuffer encoded) {
    encoded.putInt(encoded.position() + Block.CHECKSUM_AT, Block.checksum(encoded) ^ bits);
  }
}
