package io.quorate.wal.snapshot;

import io.quorate.wal.Disk;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Frees the space of deleted state files soon after their last reader has ended.
///
/// A [StateFile] is closed when the garbage collector finds that nobody refers to it, so that
/// readers need no lock. On a server with little to do that may take hours. So this asks for a
/// collection when the deleted files take much space, much of the free space, or many file
/// descriptors. Meanwhile it enforces the bounds of the [PinnedFiles].
///
/// The launcher has such collections run beside the program (`-XX:+ExplicitGCInvokesConcurrent`).
final class DeletedFiles {
  /// Less than this may wait for a collection that comes anyway, unless the disk is nearly full.
  private static final long BYTES_MAX = 64 << 20;

  /// Each takes a file descriptor, however small it is.
  static final int FILES_MAX = 256;

  /// The present readers may need some time, and more files may be deleted soon.
  private static final long FIRST_WAIT_MILLIS = 1_000;

  /// A reader that takes long must not cause many collections.
  private static final long WAIT_MILLIS_MAX = 600_000;

  /// Writers take much less than the reserve of the [PinnedFiles] in this time.
  private static final long CHECK_MILLIS = 100;

  private final PinnedFiles pinned = new PinnedFiles(System::nanoTime);
  private final Disk disk;
  private final ThreadFactory threads;
  private final AtomicBoolean isFreeing = new AtomicBoolean();

  /// The space of all open [ScratchFile]s. A reader that is abandoned does not close its own.
  private final AtomicLong scratchBytes = new AtomicLong();

  DeletedFiles(Disk disk) {
    this(disk, Thread.ofPlatform().daemon().name("deleted-files").factory());
  }

  DeletedFiles(Disk disk, ThreadFactory threads) {
    this.disk = disk;
    this.threads = threads;
  }

  /// To be called when files were deleted, or when space is needed. Returns at once. If the system
  /// allows no more threads, the next call tries again.
  void free() {
    if ((takeMuch() || exceedBounds()) && !isFreeing.getAndSet(true)) {
      try {
        threads.newThread(this::collect).start();
      } catch (OutOfMemoryError _) {
        isFreeing.set(false);
      }
    }
  }

  /// Returns the space of all scratch files after this change.
  long addScratch(long bytes) {
    return scratchBytes.addAndGet(bytes);
  }

  PinnedFiles pinned() {
    return pinned;
  }

  /// Deleted files take no space on a simulated disk.
  private boolean exceedBounds() {
    return disk.unfreedFiles() > 0 && pinned.exceedBounds(disk.usable());
  }

  private boolean takeMuch() {
    long unfreed = disk.unfreed() + scratchBytes.get();
    return disk.unfreedFiles() >= FILES_MAX
        || (unfreed > 0 && unfreed >= Math.min(BYTES_MAX, disk.usable() / 4));
  }

  private void collect() {
    try {
      long wait = FIRST_WAIT_MILLIS;
      long waited = 0;
      do {
        if (exceedBounds()) {
          pinned.enforceBounds(disk.usable(), System::gc);
          wait = FIRST_WAIT_MILLIS; // the readers that have lost let go of their other files
          waited = 0;
        } else if (waited >= wait) {
          System.gc();
          wait = Math.min(4 * wait, WAIT_MILLIS_MAX);
          waited = 0;
        }
        Thread.sleep(CHECK_MILLIS);
        waited += CHECK_MILLIS;
      } while (takeMuch() || exceedBounds());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      isFreeing.set(false);
    }
  }
}
