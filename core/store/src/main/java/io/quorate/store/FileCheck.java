package io.quorate.store;

import io.quorate.runtime.StateFiles;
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

  /// @param damagedSegments those of which something else than a page is damaged in the file
  /// @param isKeyLogDamaged whether that is so for a file of the [KeyLog]
  private record Result(
      List<Segment> damagedSegments, List<KeyFile.Copy> damagedKeys, boolean isKeyLogDamaged) {}

  private final StoredChangeLog log;
  private final StoreOptions options;
  private final StateFiles files;
  private boolean isChecking;
  private boolean isReadingPages;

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
    List<KeyFile.Copy> keys = log.keyFile().copies();
    List<StateFile.Part> keyLog = log.keyLog().parts();
    bytes = segments.stream().mapToLong(Segment::storedBytes).sum();
    checkedBytes.set(0);
    files.background(
        () -> {
          Result result = check(segments, keys, keyLog, new Pace(rate()), true);
          lastCheck = log.isClosed() ? lastCheck : Instant.now();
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
    List<KeyFile.Copy> keys =
        log.keyFile().copies().stream()
            .filter(copy -> copy.part().file().name().equals(file))
            .toList();
    List<StateFile.Part> keyLog =
        log.keyLog().parts().stream().filter(part -> part.file().name().equals(file)).toList();
    files.background(
        () -> check(segments, keys, keyLog, new Pace(options.copiedBytesPerSecond()), false),
        this::ended);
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
          Pace pace = new Pace(options.copiedBytesPerSecond());
          return check(segments, List.of(), List.of(), pace, false);
        },
        result -> {
          isReadingPages = false;
          ended(result);
          done.run();
        });
  }

  private long rate() {
    return options.copiedBytesPerSecond() / SLOWER_THAN_COPIES;
  }

  private void ended(Result result) {
    if (!log.isClosed()) {
      result.damagedSegments.forEach(log::replaceFile);
      result.damagedKeys.forEach(log.keyFile()::replace);
      if (result.isKeyLogDamaged) {
        log.keyFile().wantBoth();
      }
    }
  }

  private Result check(
      List<Segment> segments,
      List<KeyFile.Copy> keys,
      List<StateFile.Part> keyLog,
      Pace pace,
      boolean isCounted) {
    List<Segment> damagedSegments = new ArrayList<>();
    List<KeyFile.Copy> damagedKeys = new ArrayList<>();
    boolean isKeyLogDamaged = false;
    try {
      for (Segment segment : segments) {
        boolean isRestIntact =
            segment.check(length -> {
              pace.await(length);
              checkedBytes.addAndGet(isCounted ? length : 0);
              return !log.isClosed();
            });
        if (!isRestIntact) {
          damagedSegments.add(segment);
        }
      }
      for (KeyFile.Copy copy : keys) {
        if (!log.isClosed() && !isIntact(copy.part().file(), () -> copy.check(pace))) {
          damagedKeys.add(copy);
        }
      }
      for (StateFile.Part part : keyLog) {
        isKeyLogDamaged |=
            !log.isClosed() && !isIntact(part.file(), () -> part.check(0, part.length()));
      }
    } catch (IOException _) {
      // The node is being closed.
    }
    return new Result(damagedSegments, damagedKeys, isKeyLogDamaged);
  }

  private interface Reading {
    void run() throws IOException;
  }

  private boolean isIntact(StateFile file, Reading reading) throws IOException {
    try {
      reading.run();
      return true;
    } catch (DamagedSnapshotException e) {
      var _ = files.damaged(file, e);
      return false;
    }
  }
}
