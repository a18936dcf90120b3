package io.quorate.kv.range;

import io.quorate.kv.mvcc.Version;
import java.util.ArrayList;
import java.util.List;

/// As many versions as may be in memory together. Each keeps its leaf of the key tree there.
final class VersionBatch {
  private static final int BYTES_MAX = 1 << 20;

  private final int leavesMax;
  private final List<Version> versions = new ArrayList<>();
  private int leaves;
  private long bytes;

  VersionBatch(int leavesMax) {
    this.leavesMax = leavesMax;
  }

  /// Adds a version unless the batch is full. The first one always fits, if any leaf does.
  ///
  /// @param length of what the result has of its key and value
  boolean tryAdd(Version version, int length) {
    if (versions.isEmpty() || !version.sharesLeafWith(versions.getLast())) {
      leaves++;
    }
    bytes += length;
    if (leaves > leavesMax || (bytes > BYTES_MAX && !versions.isEmpty())) {
      return false;
    }
    versions.add(version);
    return true;
  }

  List<Version> versions() {
    return versions;
  }
}
