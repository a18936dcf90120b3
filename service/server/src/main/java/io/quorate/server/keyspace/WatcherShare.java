package io.quorate.server.keyspace;

import io.quorate.memory.Account;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/// Divides the memory for watchers among the keyspaces of a server. Thread-safe.
///
/// | the clients' account is | a keyspace gets further watchers |
/// | --- | --- |
/// | less than half full | always |
/// | less than three quarters full | while it holds less than is left up to that level |
/// | fuller | within its share. All shares add up to a quarter of the account |
///
/// So the largest holder is refused first. A server's only keyspace needs no protection from
/// others.
public final class WatcherShare {
  private final Account clients;
  private final AtomicLong heldBytes = new AtomicLong();

  private volatile IntSupplier keyspaces = () -> 1;

  WatcherShare(Account clients) {
    this.clients = clients;
  }

  public void divideAmong(IntSupplier keyspaceCount) {
    keyspaces = keyspaceCount;
  }

  /// 0 for the only keyspace.
  private long assuredBytes() {
    int count = keyspaces.getAsInt();
    return count > 1 ? Math.max(1, clients.bytesMax() / 4 / count) : 0;
  }

  /// Whether these bytes must not be refused.
  public boolean covers(long moreBytes) {
    long bytesMax = Math.max(assuredBytes(), clients.room() - clients.bytesMax() / 4);
    return assuredBytes() > 0 && heldBytes.get() + moreBytes <= bytesMax;
  }

  /// Whether these bytes have to stay free for other keyspaces.
  public boolean refuses(long moreBytes) {
    return assuredBytes() > 0
        && !covers(moreBytes)
        && clients.room() - moreBytes < clients.bytesMax() / 2;
  }

  /// @param bytes of a new watcher; negative when watchers end
  public void add(long bytes) {
    heldBytes.addAndGet(bytes);
  }
}
