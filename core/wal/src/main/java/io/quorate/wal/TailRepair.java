package io.quorate.wal;

import io.quorate.wal.OpenedLog.TruncatedTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes the log durable that [LogRecovery] has found, and removes what does not belong to it.
///
/// A killed process leaves its last batch in the page cache. Recovery reads it there, and the node
/// acts on it, so it must become durable first. A sync alone is not enough: if a sync of the killed
/// process failed, the kernel treats the pages as clean and may drop them at any time. So the last
/// batch is written again, as recovery has verified it, and then synced.
///
/// An incomplete tail is set to zero. If that fails, the next process may read the zeros from the
/// page cache while the disk still holds the tail, which would reappear behind later batches. So
/// the manifest records the end of the tail first, and the next process removes the tail again.
final class TailRepair {
  private final Disk disk;
  private final ManifestFile manifestFile;
  private final Manifest manifest;
  private final LogRecovery.Found found;

  /// The end of the bytes that may remain behind the end of the log.
  private final Optional<Position> remains;

  TailRepair(Disk disk, ManifestFile.Loaded loaded, LogRecovery.Found found) {
    this.disk = disk;
    this.manifestFile = loaded.file();
    this.manifest = loaded.manifest();
    this.found = found;
    this.remains =
        Stream.concat(
                loaded.remains().stream(),
                found.torn().map(torn -> torn.at().plus(torn.bytes())).stream())
            .max(Comparator.naturalOrder());
  }

  /// A log that is ready for appending.
  ///
  /// @param segments the new manifest
  /// @param tail the segment in which the log ends
  record Repaired(
      Manifest segments, Segment tail, @Nullable Segment spare, Optional<TruncatedTail> cut) {}

  Repaired run() throws IOException {
    Segment tail = Segment.open(disk, found.end().segment(), manifest.identity());
    Segment spare = null;
    try {
      if (tail.number() < manifest.last()) {
        spare = Segment.open(disk, manifest.last(), manifest.identity());
      }
      if (remains.isPresent()) {
        manifestFile.write(manifest, remains);
      }
      repair(tail);
      if (spare != null) {
        repair(spare);
      }
      Manifest repaired =
          new Manifest(
              manifest.identity(),
              manifest.segmentBytes(),
              manifest.first(),
              manifest.last(),
              found.end());
      manifestFile.write(repaired);
      // Only now: the manifest that no longer names them may have been in the page cache only.
      removeLeftovers();
      return new Repaired(repaired, tail, spare, found.torn().map(this::cut));
    } catch (IOException | RuntimeException e) {
      tail.close();
      if (spare != null) {
        spare.close();
      }
      throw e;
    }
  }

  private TruncatedTail cut(LogRecovery.TornTail torn) {
    String path = disk.path(Segment.name(torn.at().segment()));
    return new TruncatedTail(path, torn.at().offset(), torn.bytes(), torn.reason());
  }

  private void repair(Segment segment) throws IOException {
    removeRemains(segment);
    rewriteLastBatch(segment);
    segment.file().sync();
  }

  private void removeRemains(Segment segment) throws IOException {
    if (remains.isPresent() && remains.get().segment() == segment.number()) {
      boolean hasEnd = segment.number() == found.end().segment();
      long from = hasEnd ? found.end().offset() : Segment.HEADER_BYTES;
      clearHeaderMark(segment, from, remains.get().offset());
      segment.zero(from, remains.get().offset());
    }
  }

  /// Durably sets the last byte of the tail's header to zero. A write that fails may leave only its
  /// first zeros, and a header that begins with zeros but still has that byte counts as damage.
  private static void clearHeaderMark(Segment segment, long tailStart, long tailEnd)
      throws IOException {
    long headerEnd = tailStart + BatchHeader.BYTES;
    if (headerEnd <= tailEnd) {
      segment.zero(headerEnd - 1, headerEnd);
      segment.file().sync();
    }
  }

  private void rewriteLastBatch(Segment segment) throws IOException {
    if (found.lastBatch().isPresent()
        && found.lastBatch().get().start().segment() == segment.number()) {
      LogRecovery.LastBatch last = found.lastBatch().get();
      segment.file().write(last.bytes(), last.start().offset());
    }
  }

  /// Always syncs the directory: the entries that recovery has read may not be durable either.
  private void removeLeftovers() throws IOException {
    List<String> leftovers = new ArrayList<>(Segment.unfinished(disk));
    for (long number : Segment.numbers(disk)) {
      if (number < manifest.first() || number > manifest.last()) {
        leftovers.add(Segment.name(number));
      }
    }
    Segment.discard(disk, leftovers);
  }
}
