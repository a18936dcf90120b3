package io.quorate.server.keyspace;

import java.util.concurrent.atomic.AtomicLong;

/// The memory that the watchers of a keyspace get whatever other keyspaces hold. The shares of all
/// hosted keyspaces add up to a quarter of the clients' account. Thread-safe.
public final class WatcherShare {
  private final long accountBytes;
  private final AtomicLong heldBytes = new AtomicLong();
  private volatile long assuredBytes;

  WatcherShare(long accountBytes) {
    this.accountBytes = accountBytes;
  }

  /// A server's only keyspace needs no protection from others.
  public void divideAmong(int keyspaces) {
    assuredBytes = keyspaces > 1 ? accountBytes / 4 / keyspaces : 0;
  }

  public boolean covers(long moreBytes) {
    return heldBytes.get() + moreBytes <= assuredBytes;
  }

  /// @param bytes of a new watcher; negative when watchers end
  public void add(long bytes) {
    heldBytes.addAndGet(bytes);
  }
}
