package io.quorate.runtime.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.codec.GroupCopy.Tip;
import io.quorate.runtime.codec.LogEntries;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Describes the log of an engine as a [GroupCopy]. Takes time in proportion to the entries that it
/// is given.
public final class LogSummary {
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private record Item(Position position, Content content) {}

  /// The entry before the first of the items.
  private final Position base;

  private final Engine.Status status;

  /// The entries after the base, in order.
  private final List<Item> items;

  private final long completeIndex;

  /// @param entries all after `base`
  public LogSummary(Engine.Status status, Position base, LogEntries entries) {
    this.status = status;
    this.base = base;
    this.items =
        IntStream.range(0, entries.size())
            .mapToObj(
                i -> new Item(new Position(entries.epoch(i), entries.index(i)), entries.content(i)))
            .toList();
    this.completeIndex =
        entries instanceof LogEntries.OfPaxos(var values)
            ? completeSlot(values, status.commitIndex())
            : status.lastIndex();
  }

  /// Of the entries in memory.
  public static LogSummary of(Engine engine) {
    long evicted = engine.evictedIndex();
    return new LogSummary(
        engine.status(),
        new Position(engine.epochAt(evicted), evicted),
        LogEntries.of(engine.retainedLog()));
  }

  /// @param isWrite whether a client has submitted a command
  /// @param writesMax how many of the last writes to list
  /// @param runsAt see [Tip#runs]; by index
  public GroupCopy copy(
      EngineName name,
      Predicate<Bytes> isWrite,
      int writesMax,
      LongFunction<SortedSet<Long>> runsAt) {
    SortedMap<Long, Long> writes = new TreeMap<>();
    Position lastWrite = base;
    long listedFrom = base.index() + 1;
    for (Item item : items.reversed()) {
      if (writes.size() == writesMax) {
        listedFrom = writes.firstKey();
        break;
      }
      if (item.content instanceof Content.Command command && isWrite.test(command.payload())) {
        lastWrite = writes.isEmpty() ? item.position : lastWrite;
        writes.put(item.position.index(), hash(command));
      }
    }
    return new GroupCopy(
        name,
        status.configuration(),
        status.epoch(),
        upTo(status.commitIndex()),
        completeIndex,
        new Tip(upTo(status.lastIndex()), runsAt.apply(status.lastIndex())),
        new Tip(lastWrite, runsAt.apply(lastWrite.index())),
        listedFrom,
        writes);
  }

  /// The highest epoch up to an index. With Multi-Paxos that need not be the epoch of the last
  /// value.
  private Position upTo(long index) {
    long epoch =
        items.stream()
            .takeWhile(item -> item.position.index() <= index)
            .mapToLong(item -> item.position.epoch())
            .reduce(base.epoch(), Math::max);
    return new Position(epoch, index);
  }

  /// A node that was away accepts new values before it gets those that it has missed. Values of
  /// earlier ballots do not fill that gap, since others may have been chosen there.
  private static long completeSlot(List<Accepted> values, long chosen) {
    Ballot highest =
        values.stream().map(Accepted::ballot).max(Comparator.naturalOrder()).orElse(Ballot.NONE);
    long complete = chosen;
    for (Accepted each : values) {
      if (each.slot() == complete + 1 && each.ballot().equals(highest)) {
        complete++;
      }
    }
    return complete;
  }

  private static long hash(Content.Command command) {
    long request = command.id().origin() * MULTIPLIER + command.id().sequence();
    return request * MULTIPLIER + command.payload().crc32c();
  }
}
