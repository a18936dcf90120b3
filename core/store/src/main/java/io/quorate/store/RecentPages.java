package io.quorate.store;

import io.quorate.memory.Account;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The pages of values that were written last, which watchers are about to read, and the buffers of
/// earlier ones. New pages are copied into these buffers: a page waits in memory for its write, so
/// a new array would outlive the young generation.
///
/// Owned by the node's thread, except for [#buffered]. Only [#trim] releases pages, so a value that
/// a short command has found in memory stays there until the command has ended.
final class RecentPages {
  /// The memory of a page apart from its content.
  private static final int PAGE_OVERHEAD = 96;

  private record Written(BufferedPage page, int memory) {}

  private final Account account;
  private final long writtenBytesMax;
  private final long freeBytesMax;
  private final ArrayDeque<Written> written = new ArrayDeque<>();
  private long writtenBytes;

  // Guarded by `this`.
  private final ArrayDeque<byte[]> free = new ArrayDeque<>();
  private long freeBytes;

  RecentPages(Account account, long bytesMax) {
    this.account = account;
    this.freeBytesMax = bytesMax / 3;
    this.writtenBytesMax = bytesMax - freeBytesMax;
  }

  /// Copies a page into a buffer, unless it is too large. Called by the thread of a command.
  BufferedPage buffered(Page page, int bufferBytes) {
    if (page.content().length() > bufferBytes) {
      return new BufferedPage(page);
    }
    byte[] buffer = takeFree();
    return new BufferedPage(
        page, buffer == null || buffer.length != bufferBytes ? new byte[bufferBytes] : buffer);
  }

  /// A page is durable, and may leave memory.
  void add(BufferedPage page) {
    int memory = page.memory() + PAGE_OVERHEAD;
    written.add(new Written(page, memory));
    writtenBytes += memory;
    account.add(memory);
  }

  /// Releases the oldest pages.
  void trim() {
    while (account.room() < 0 && takeFree() != null) {}
    while (!written.isEmpty() && (writtenBytes > writtenBytesMax || account.room() < 0)) {
      Written oldest = written.remove();
      writtenBytes -= oldest.memory;
      account.add(-oldest.memory);
      byte[] buffer = oldest.page.release();
      if (buffer != null && buffer.length <= account.room()) {
        keep(buffer);
      }
    }
  }

  private synchronized void keep(byte[] buffer) {
    if (freeBytes + buffer.length <= freeBytesMax) {
      free.add(buffer);
      freeBytes += buffer.length;
      account.add(buffer.length);
    }
  }

  private synchronized byte @Nullable [] takeFree() {
    byte[] buffer = free.pollLast();
    if (buffer != null) {
      freeBytes -= buffer.length;
      account.add(-buffer.length);
    }
    return buffer;
  }
}
