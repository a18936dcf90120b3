package io.quorate.runtime.codec;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the disk of a member holds. A recovery compares these to find out how the cluster can
/// continue.
///
/// @param isCopy whether the disk is marked as an older copy, and so takes part in no group
/// @param knownRuns the [runs][Mark#run] of all members that it remembers
/// @param abstentions the groups in which it votes as if it had entries that it lacks
///   ([io.quorate.protocol.ForgottenLog])
/// @param dropped the groups that it has dropped
public record Inventory(
    boolean isCopy,
    Ancestry ancestry,
    SortedSet<Long> knownRuns,
    SortedMap<Long, GroupCopy> groups,
    SortedSet<Long> abstentions,
    SortedSet<Long> dropped) {
  /// How many writes of each group a message lists.
  public static final int WRITES_SENT = 32;

  public Inventory {
    knownRuns = Collections.unmodifiableSortedSet(new TreeSet<>(knownRuns));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    abstentions = Collections.unmodifiableSortedSet(new TreeSet<>(abstentions));
    dropped = Collections.unmodifiableSortedSet(new TreeSet<>(dropped));
  }

  public Inventory asCopy() {
    return new Inventory(true, ancestry, knownRuns, groups, abstentions, dropped);
  }
}
