package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Sorts versions by their values, which may not fit into memory together.
///
/// Each value is read once, in the order of the log, and its beginning is kept. It is only read
/// again if it begins like another one.
final class SortedByValue {
  private static final int BEGINNING_BYTES = 32;

  private final ChangeLog.View log;

  private SortedByValue(ChangeLog.View log) {
    this.log = log;
  }

  /// Returns the versions in a new order. Those with equal values keep theirs.
  static List<Version> sort(List<Version> versions, ChangeLog.View log, boolean descend) {
    List<Entry> entries = new ArrayList<>(versions.size());
    versions.forEach(version -> entries.add(new Entry(version)));
    List<Entry> asLogged = new ArrayList<>(entries);
    asLogged.sort(
        Comparator.comparingLong((Entry entry) -> entry.version.revision())
            .thenComparingInt(entry -> entry.version.sub()));
    for (Entry entry : asLogged) {
      Bytes value = log.read(entry.version).value();
      entry.isWhole = value.length() <= BEGINNING_BYTES;
      entry.beginning = beginning(value);
    }
    Comparator<Entry> ascending = new SortedByValue(log)::compare;
    entries.sort(descend ? Collections.reverseOrder(ascending) : ascending);
    return entries.stream().map(entry -> entry.version).toList();
  }

  /// A copy, so that it does not keep a page in memory.
  private static Bytes beginning(Bytes value) {
    byte[] copy = new byte[Math.min(value.length(), BEGINNING_BYTES)];
    value.copyRange(0, copy.length, copy, 0);
    return Bytes.wrap(copy);
  }

  private int compare(Entry a, Entry b) {
    int byBeginning = a.beginning.compareTo(b.beginning);
    return byBeginning != 0 || (a.isWhole && b.isWhole)
        ? byBeginning
        : log.read(a.version).value().compareTo(log.read(b.version).value());
  }

  private static final class Entry {
    final Version version;
    Bytes beginning = Bytes.EMPTY;
    boolean isWhole;

    Entry(Version version) {
      this.version = version;
    }
  }
}
