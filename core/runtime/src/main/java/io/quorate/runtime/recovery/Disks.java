package io.quorate.runtime.recovery;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Ancestry;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.codec.GroupCopy.Tip;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.recovery.Comparison.Surplus;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/// Compares the copies of groups on the disks of one cluster. Every recovery that chooses between
/// copies asks here. The result depends only on the inventories.
///
/// The longer log, or the one with the later term, need not be the better one. After a rollback,
/// members use terms and indexes a second time, and an election alone lengthens a log. So only two
/// kinds of evidence count:
///
/// | evidence | shows |
/// | --- | --- |
/// | both logs have the same request at the same index | they are equal up to there |
/// | two entries are of one history | the rules of the protocol order them, even if snapshots have replaced the entries in between |
///
/// A rollback is followed by a start, and so by a new run. Entries are therefore of one history if
/// they were stored in the same runs of all members, or in runs that a *current* disk remembers. A
/// disk is current if it is not marked as an older copy, and its [Ancestry] includes all that the
/// other disks remember.
public final class Disks {
  /// Two disks may be of the same node, if one is a copy of the other.
  public record Disk(NodeId node, Inventory inventory) {
    public Optional<GroupCopy> copyOf(long group) {
      return Optional.ofNullable(inventory.groups().get(group));
    }
  }

  private final Set<Disk> older = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<Disk> current = Collections.newSetFromMap(new IdentityHashMap<>());

  /// The runs that current disks remember.
  private final Set<Long> currentRuns = new TreeSet<>();

  /// @param all the more there are, the fewer comparisons end as unknown
  public Disks(List<Disk> all) {
    for (Disk disk : all) {
      Ancestry own =
          all.stream()
              .map(other -> other.inventory.ancestry())
              .reduce(disk.inventory.ancestry(), Ancestry::completedBy);
      if (disk.inventory.isCopy() || all.stream().anyMatch(other -> yields(disk, own, other))) {
        older.add(disk);
      } else if (all.stream()
          .filter(other -> !other.inventory.isCopy())
          .noneMatch(other -> own.hasGapAfter(other.inventory.ancestry()))) {
        current.add(disk);
        currentRuns.addAll(disk.inventory.knownRuns());
      }
    }
  }

  /// Of two runs with the same number, a disk that is marked as a copy does not know the original.
  private static boolean yields(Disk disk, Ancestry own, Disk other) {
    return other.inventory.isCopy()
        ? own.endsBefore(other.inventory.ancestry())
        : own.yieldsTo(disk.node, other.node, other.inventory.ancestry());
  }

  /// Whether a disk has been rolled back, or has continued with one that was.
  public boolean isOlderCopy(Disk disk) {
    return older.contains(disk);
  }

  /// A disk that has no copy of the group has no writes.
  public Comparison compare(long group, Disk first, Disk second) {
    return new Comparison(surplus(group, first, second), surplus(group, second, first));
  }

  /// The writes of `holder` that `other` lacks.
  private Surplus surplus(long group, Disk holder, Disk other) {
    GroupCopy own = holder.inventory.groups().get(group);
    GroupCopy theirs = other.inventory.groups().get(group);
    if (own == null || own.lastWrite().index() == 0) {
      return new Surplus.None();
    }
    long last = own.lastWrite().index();
    List<Long> unmatched =
        theirs == null ? List.copyOf(own.writes().keySet()) : unmatched(own, theirs);
    if (theirs != null && unmatched.stream().allMatch(index -> index > own.committed().index())) {
      if ((unmatched.isEmpty() && sharesPrefix(own, theirs))
          || trustedEnd(other, theirs, holder, own)
              .filter(end -> reaches(theirs, end, own.lastWrite().position()))
              .isPresent()) {
        return new Surplus.None();
      }
    }
    boolean isBehind = theirs != null && !own.writes().isEmpty() && last > theirs.end().index();
    return unmatched.isEmpty() && !isBehind
        ? new Surplus.Unknown(last)
        : new Surplus.Some(Math.max(1, unmatched.size()), last);
  }

  /// The indexes of the writes in `own` that `theirs` would list, but does not.
  private static List<Long> unmatched(GroupCopy own, GroupCopy theirs) {
    return own.writes().entrySet().stream()
        .filter(write -> write.getKey() >= theirs.listedFrom())
        .filter(write -> !write.getValue().equals(theirs.writes().get(write.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// No write is unmatched. Whether some write has matched, and so stands for those before it.
  private static boolean sharesPrefix(GroupCopy own, GroupCopy theirs) {
    long listedByBoth = Math.max(own.listedFrom(), theirs.listedFrom());
    SortedMap<Long, Long> writes = own.writes();
    return !writes.isEmpty()
        && writes.lastKey() >= listedByBoth
        && theirs.completeIndex() >= listedByBoth - 1;
  }

  /// How far the log `theirs` is known to be of one history with the last write of `own`.
  ///
  /// An election does not outweigh an uncommitted write on a current disk: a rollback goes
  /// unnoticed if it takes back only the last batch, which may have committed this write.
  private Optional<Position> trustedEnd(Disk other, GroupCopy theirs, Disk holder, GroupCopy own) {
    Tip write = own.lastWrite();
    boolean isUndecided = current.contains(holder) && write.index() > own.committed().index();
    if (!isUndecided && isOneHistory(other, theirs.end(), holder, write)) {
      return Optional.of(theirs.end().position());
    }
    return Optional.of(theirs.lastWrite().position())
        .filter(_ -> isOneHistory(other, theirs.lastWrite(), holder, write));
  }

  /// Whether a log, up to `end`, has an entry of the same history and all before it, or shows that
  /// they can never be committed. An uncommitted entry of a later epoch shows nothing (Raft
  /// §5.4.2).
  private static boolean reaches(GroupCopy log, Position end, Position entry) {
    Position committed = log.committed().index() < end.index() ? log.committed() : end;
    boolean isSameLeader = end.epoch() == entry.epoch();
    return committed.compareTo(entry) >= 0
        || (isSameLeader && Math.min(log.completeIndex(), end.index()) >= entry.index());
  }

  /// Whether all entries of a group on two disks are of one history, also those of elections. Only
  /// then can the protocol bring the logs together.
  public boolean areCompatible(long group, Disk first, Disk second) {
    GroupCopy one = first.inventory.groups().get(group);
    GroupCopy other = second.inventory.groups().get(group);
    return one == null
        || other == null
        || one.end().index() == 0
        || other.end().index() == 0
        || isOneHistory(first, one.end(), second, other.end());
  }

  private boolean isOneHistory(Disk first, Tip one, Disk second, Tip other) {
    return one.runs().equals(other.runs()) || (isCurrent(first, one) && isCurrent(second, other));
  }

  private boolean isCurrent(Disk disk, Tip entry) {
    return current.contains(disk) || currentRuns.containsAll(entry.runs());
  }
}
