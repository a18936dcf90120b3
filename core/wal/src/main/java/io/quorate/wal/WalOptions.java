package io.quorate.wal;

import java.util.concurrent.Executor;

/// Options of a log.
///
/// @param segmentBytes the length of a segment file, a multiple of 512 from 2 KiB to 1 GiB. An
///   existing log keeps the length with which it was created. The first segment has at most 4 MiB,
///   so that a new node is ready soon.
/// @param batchBytesMax the largest batch, from 1 KiB to 64 MiB, unless a single record is longer.
///   The log keeps a buffer of this size
/// @param background creates the next segment and deletes old ones. In production a thread; in
///   deterministic tests `Runnable::run`. It must outlive the log.
public record WalOptions(int segmentBytes, int batchBytesMax, Executor background) {
  public WalOptions {
    if (segmentBytes < 2048 || segmentBytes > 1 << 30 || segmentBytes % Sectors.BYTES != 0) {
      throw new IllegalArgumentException(
          "segmentBytes must be a multiple of 512 from 2 KiB to 1 GiB, not " + segmentBytes);
    }
    if (batchBytesMax < 1024 || batchBytesMax > 64 << 20) {
      throw new IllegalArgumentException(
          "batchBytesMax must be 1 KiB to 64 MiB, not " + batchBytesMax);
    }
  }

  /// Segments of 64 MiB, batches of 4 MiB. Tests that start many nodes set shorter segments with
  /// the system property `quorate.wal.segmentBytes`.
  public WalOptions(Executor background) {
    this(Integer.getInteger("quorate.wal.segmentBytes", 64 << 20), 4 << 20, background);
  }

  public WalOptions withSegmentBytes(int bytes) {
    return new WalOptions(bytes, batchBytesMax, background);
  }

  public WalOptions withBatchBytesMax(int bytes) {
    return new WalOptions(segmentBytes, bytes, background);
  }
}
