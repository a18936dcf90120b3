package io.quorate.kv.state;

/// The layout of a snapshot.
///
/// ```
/// snapshot  = head frame, [lease frames], version frames, prepared frames, end frame
/// frame     = length of body (u32), CRC-32C of body (u32), body
/// head      = 1, "QKV", format version (1 or 2), revision, compact revision + 1,
///             [leases ever granted, takeovers of the leases]
/// leases    = 5, then for each lease: id, number, time to live in seconds
/// versions  = 2, then for each version: flags, [key], mod revision, sub,
///             [create revision, version, lease, value]
/// prepared  = 4, the command that prepared a transaction
/// end       = 3, number of versions, [number of prepared transactions]
/// ```
///
/// Versions are ordered by key, those of one key from the oldest to the newest. A version contains
/// its key only if the previous version in the same frame has a different one or there is none. A
/// deletion contains only its revision. Prepared transactions are ordered by id. Their number is
/// omitted if there are none, so that releases without transactions can read such a snapshot.
/// Leases are ordered by id. Only snapshots of stores that have had leases have format version 2,
/// so that releases without leases can read all others.
final class SnapshotFormat {
  static final int HEAD = 1;
  static final int VERSIONS = 2;
  static final int END = 3;
  static final int PREPARED = 4;
  static final int LEASES = 5;

  static final int[] MAGIC = {'Q', 'K', 'V'};
  static final int FORMAT_VERSION = 1;
  static final int FORMAT_VERSION_WITH_LEASES = 2;

  static final int WITH_KEY = 1;
  static final int DELETION = 2;

  /// The bytes before a frame's body.
  static final int FRAME_HEAD = 8;

  private SnapshotFormat() {}
}
