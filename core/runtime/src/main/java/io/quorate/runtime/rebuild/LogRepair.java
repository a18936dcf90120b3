package io.quorate.runtime.rebuild;

import io.quorate.wal.Disk;
import io.quorate.wal.DiskFailureException;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.Identity;
import io.quorate.wal.LogRecord;
import io.quorate.wal.Wal;
import io.quorate.wal.WalOptions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes to the log of a node whose disk is rebuilt. Blocks until the records are durable.
///
/// @param identity of the node; it stays the same
record LogRepair(Disk disk, WalOptions options, Identity identity) {
  private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);

  /// Replaces a damaged log.
  ///
  /// @return whether there was room for the new one. If not, the snapshots are kept for another
  ///   attempt: they would have to be fetched again if this process ended
  boolean replace(List<LogRecord> content) {
    try {
      Wal.replace(disk, identity, options, content);
      return true;
    } catch (DiskFailureException e) {
      if (e.getCause() instanceof DiskFullException) {
        LOG.warn("disk rebuild: {}", e.getMessage());
        return false;
      }
      throw e;
    }
  }

  /// Adds records to an intact log.
  void append(List<LogRecord> more) {
    Wal wal =
        Wal.open(disk, options, identity.clusterId(), identity.nodeId(), (_, _, _, _) -> {}).wal();
    wal.append(more);
    wal.close();
  }
}
