package io.quorate.server.service.archive;

import io.quorate.api.archive.ArchivePage;
import io.quorate.kv.KeyValue;
import io.quorate.server.base.rpc.ResponseMapper;
import java.util.Iterator;
import java.util.function.Predicate;

/// Divides versions into pages. There is at least one. A page also ends after many versions that
/// are not wanted, so that the client hears of a long scan.
final class ArchivePages implements Iterator<ArchivePage> {
  private static final int PAGE_BYTES = 128 << 10;
  private static final int SCANNED_BYTES_MAX = 4 << 20;

  /// A version that was read from the log.
  record Scanned(KeyValue version, boolean isWanted) {}

  private final Iterator<Scanned> versions;
  private final long revision;
  private final Predicate<ArchivePage.Builder> completes;
  private long number;
  private long scannedBytes;
  private boolean isComplete;

  /// @param completes gets each page from the last version on, and returns whether that page is the
  ///   last one
  ArchivePages(
      Iterator<Scanned> versions, long revision, Predicate<ArchivePage.Builder> completes) {
    this.completes = completes;
    this.versions = versions;
    this.revision = revision;
  }

  @Override
  public boolean hasNext() {
    return !isComplete;
  }

  @Override
  public ArchivePage next() {
    ArchivePage.Builder page = ArchivePage.newBuilder().setNumber(number++).setRevision(revision);
    long scanEnd = scannedBytes + SCANNED_BYTES_MAX;
    long bytes = 0;
    while (bytes < PAGE_BYTES && scannedBytes < scanEnd && versions.hasNext()) {
      Scanned scanned = versions.next();
      KeyValue version = scanned.version;
      scannedBytes += version.footprint();
      if (scanned.isWanted) {
        page.addVersions(ResponseMapper.keyValue(version));
        bytes += version.footprint();
      }
    }
    isComplete = !versions.hasNext() && completes.test(page);
    return page.setScannedBytes(scannedBytes).build();
  }
}
