package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import org.jspecify.annotations.Nullable;
import java.util.List;
import java.util.ArrayList;
import java.util.AbstractList;
import java.util.AbstractSequentialList;
import java.util.Iterator;
import java.util.ListIterator;
import java.util.Comparator;
import java.util.Collections;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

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
