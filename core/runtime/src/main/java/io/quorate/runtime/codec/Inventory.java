package io.quorate.runtime.codec;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the disk of a member holds. Older copies compare these to find out how the cluster can
/// continue.
///
/// @param isCopy whether the disk is known to be an older copy
/// @param run the last [run][Mark#run] in which the member may have accepted entries
/// @param knownRuns the runs of other members that it remembers
/// @param logs by group
/// @param dropped the groups that it has dropped
public record Inventory(
    boolean isCopy,
    long run,
    SortedSet<Long> knownRuns,
    SortedMap<Long, LogEnd> logs,
    SortedSet<Long> dropped) {
  public Inventory {
    knownRuns = Collections.unmodifiableSortedSet(new TreeSet<>(knownRuns));
    logs = Collections.unmodifiableSortedMap(new TreeMap<>(logs));
    dropped = Collections.unmodifiableSortedSet(new TreeSet<>(dropped));
  }
}
