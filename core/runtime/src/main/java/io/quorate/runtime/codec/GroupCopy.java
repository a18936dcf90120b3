package io.quorate.runtime.codec;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What one disk has of a group, to compare it with other disks.
///
/// A *write* is a command of a client. Entries of elections, of the clock and of the servers' own
/// maintenance are none.
///
/// @param members of the last configuration in the log
/// @param promisedEpoch the highest term or round in which the node has taken part
/// @param committed the last entry that is known to be committed
/// @param completeIndex the log has no gap up to here
/// @param end the last entry
/// @param lastWrite the last write, or else the last entry that only a snapshot has
/// @param listedFrom `writes` has all writes from this index on
/// @param writes a hash of each, which includes the id of its request; by index
public record GroupCopy(
    EngineName engine,
    Configuration members,
    long promisedEpoch,
    Position committed,
    long completeIndex,
    Tip end,
    Tip lastWrite,
    long listedFrom,
    SortedMap<Long, Long> writes) {
  public GroupCopy {
    writes = Collections.unmodifiableSortedMap(new TreeMap<>(writes));
  }

  /// The place of an entry. It identifies the entry only as long as no disk was rolled back, since
  /// a rolled-back member uses epochs and indexes a second time.
  ///
  /// @param epoch of the leader that has created the entry
  public record Position(long epoch, long index) implements Comparable<Position> {
    public static final Position START = new Position(0, 0);

    /// The order of Raft's elections (§5.4.1).
    @Override
    public int compareTo(Position other) {
      return epoch != other.epoch
          ? Long.compare(epoch, other.epoch)
          : Long.compare(index, other.index);
    }

    @Override
    public String toString() {
      return epoch + "/" + index;
    }
  }

  /// An entry, and the history to which it belongs.
  ///
  /// @param runs the latest [run][Mark#run] of each member when the node stored the entry, or at
  ///   some later time
  public record Tip(Position position, SortedSet<Long> runs) {
    public Tip {
      runs = Collections.unmodifiableSortedSet(new TreeSet<>(runs));
    }

    public long index() {
      return position.index;
    }
  }
}
