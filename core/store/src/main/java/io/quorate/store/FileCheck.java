package io.quorate.store;

import io.quorate.runtime.StateFiles;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Reads all files of a log at a low rate, to find damage while other members have the data. What
/// it reads does not get into the cache.
///
/// [DamagedPages] repairs the pages. If something else is damaged in a file, the file is replaced.
final class FileCheck {
  /// Less than for copies, because nobody waits for it.
  private static final int SLOWER_THAN_COPIES = 8;

  /// A store that would be read in less time is read more slowly: at the full rate, a check takes a
  /// fourteenth of a busy server's processor time.
  private static final int DURATION_SECONDS = 1800;

  private final StoredChangeLog log;
  private final StoreOptions options;
  private final StateFiles files;
  private boolean isChecking;
  private boolean isReadingPages;

  /// How many files are being read that are known to be damaged.
  private int damagedFiles;

  private final AtomicLong checkedBytes = new AtomicLong();
  private volatile long bytes;
  private volatile @Nullable Instant lastCheck;

  FileCheck(StoredChangeLog log, StoreOptions options, StateFiles files) {
    this.log = log;
    this.options = options;
    this.files = files;
  }

  long checkedBytes() {
    return checkedBytes.get();
  }

  long bytes() {
    return bytes;
  }

  Optional<Instant> lastCheck() {
    return Optional.ofNullable(lastCheck);
  }

  /// Begins to read all files, unless that is under way. A start needs those that the newest
  /// snapshot names, which may be others. So the next snapshot names the ones that are read.
  void begin() {
    if (isChecking) {
      return;
    }
    isChecking = true;
    files.requestSnapshot();
    List<Segment> segments = log.segments();
    List<KeyFile.Durable> keys = log.keyFiles().files();
    bytes = segments.stream().mapToLong(Segment::storedBytes).sum();
    checkedBytes.set(0);
    files.background(
        () -> {
          List<Segment> result =
              check(segments, keys, files.rateLimit().begin(Kind.MAINTENANCE, rate()), true);
          lastCheck = log.isAbandoned() ? lastCheck : Instant.now();
          return result;
        },
        result -> {
          isChecking = false;
          ended(result);
        });
  }

  /// Reads one file, of which it is known that it is damaged.
  void read(String file) {
    List<Segment> segments = log.segments().stream().filter(segment -> segment.isIn(file)).toList();
    List<KeyFile.Durable> keys =
        log.keyFiles().files().stream()
            .filter(each -> each.parts().stream().anyMatch(it -> it.file().name().equals(file)))
            .toList();
    damagedFiles++;
    files.background(
        () -> check(segments, keys, beginRepair(), false),
        result -> {
          damagedFiles--;
          ended(result);
        });
  }

  /// Whether a file is known to be damaged, but not yet which of its pages.
  boolean isReadingDamagedFile() {
    return damagedFiles > 0;
  }

  /// Reads all files as fast as files are copied. Many keyspaces may do that at once, so they share
  /// the rate of the disk.
  void readAll(Runnable done) {
    List<Segment> segments = log.segments();
    List<KeyFile.Durable> keys = log.keyFiles().files();
    long rate = options.copiedBytesPerSecond();
    files.background(
        () -> check(segments, keys, files.rateLimit().begin(Kind.MAINTENANCE, rate), false),
        result -> {
          ended(result);
          done.run();
        });
  }

  /// Reads all pages as fast as files are copied, unless that is under way.
  void readPages(Runnable done) {
    if (isReadingPages) {
      return;
    }
    isReadingPages = true;
    List<Segment> segments = log.segments();
    files.background(
        () -> {
          CopyRateLimit.Copy pace = beginRepair();
          return check(segments, List.of(), pace, false);
        },
        result -> {
          isReadingPages = false;
          ended(result);
          done.run();
        });
  }

  private CopyRateLimit.Copy beginRepair() {
    return files.rateLimit().begin(Kind.REPAIR, options.copiedBytesPerSecond());
  }

  private long rate() {
    long fastest = options.copiedBytesPerSecond() / SLOWER_THAN_COPIES;
    return Math.clamp(bytes / DURATION_SECONDS, fastest / SLOWER_THAN_COPIES, fastest);
  }

  private void ended(List<Segment> damaged) {
    if (!log.isClosed()) {
      damaged.forEach(log::replaceFile);
    }
  }

  /// Returns the segments of which something else than a page is damaged in the file.
  private List<Segment> check(
      List<Segment> segments,
      List<KeyFile.Durable> keys,
      CopyRateLimit.Copy pace,
      boolean isCounted) {
    List<Segment> damagedSegments = new ArrayList<>();
    try {
      for (Segment segment : segments) {
        if (log.isAbandoned()) {
          break;
        }
        boolean isRestIntact =
            segment.check(length -> {
              pace.await(length);
              checkedBytes.addAndGet(isCounted ? length : 0);
              return !log.isAbandoned();
            });
        if (!isRestIntact) {
          damagedSegments.add(segment);
        }
      }
      for (KeyFile.Durable file : keys) {
        for (StateFile.Part part : file.parts()) {
          check(file.file(), part, pace);
        }
      }
    } catch (IOException _) {
      // The node is being closed.
    }
    return damagedSegments;
  }

  private void check(KeyFile keys, StateFile.Part part, CopyRateLimit.Copy pace)
      throws IOException {
    if (log.isAbandoned()) {
      return;
    }
    long[] gap = {Long.MAX_VALUE};
    long end =
        part.salvage((offset, page, endOfLast) -> {
          gap[0] = offset > endOfLast ? Math.min(gap[0], endOfLast) : gap[0];
          pace.await(page.length());
        });
    long damage = Math.min(gap[0], end);
    if (damage < part.length()) {
      String path = part.file().toString();
      log.keyFiles()
          .damaged(
              keys,
              part.file(),
              new DamagedSnapshotException(path, damage, "no intact page begins here"));
    }
  }
}
