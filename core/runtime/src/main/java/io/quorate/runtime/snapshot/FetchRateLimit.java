package io.quorate.runtime.snapshot;

/// Limits how fast a node fetches snapshots, of all its groups together: its log and its clients
/// need the same disk and network.
///
/// Owned by the node's thread.
public final class FetchRateLimit {
  private final long bytesPerSecond;

  /// The next request has to wait until then because of what has arrived.
  private long freeAt;

  public FetchRateLimit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /// So many bytes have arrived, which were requested at `askedAt`. Returns when to request more.
  long next(long askedAt, long bytes) {
    freeAt = Math.max(freeAt, askedAt) + bytes * 1_000_000_000L / bytesPerSecond;
    return freeAt;
  }
}
