package io.quorate.runtime.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Write;
import io.quorate.protocol.multipaxos.Accepted;
import io.quorate.protocol.multipaxos.Ballot;
import io.quorate.protocol.multipaxos.MultiPaxosRecord;
import io.quorate.protocol.multipaxos.MultiPaxosWrite;
import io.quorate.protocol.raft.RaftWrite;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.codec.GroupCopy.Tip;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Describes the log of an engine as a [GroupCopy]. Takes time in proportion to the entries in
/// memory.
public final class LogSummary {
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private record Item(Position position, Content content) {}

  private final long baseEpoch;
  private final Engine.Status status;

  /// The entries after the base, in order.
  private final List<Item> items;

  private final long completeIndex;

  private LogSummary(Engine engine) {
    this.baseEpoch = engine.baseEpoch();
    this.status = engine.status();
    if (status.lastIndex() == status.baseIndex()) {
      items = List.of();
      completeIndex = status.lastIndex();
      return;
    }
    Write log = engine.retainedLog();
    if (log instanceof RaftWrite raft) {
      items =
          raft.entries().stream()
              .map(each -> new Item(new Position(each.term(), each.index()), each.content()))
              .toList();
      completeIndex = status.lastIndex();
    } else {
      List<Accepted> values = values((MultiPaxosWrite) log);
      items =
          values.stream()
              .map(each ->
                  new Item(new Position(each.value().epoch(), each.slot()), each.value().content()))
              .toList();
      completeIndex = completeSlot(values, status.commitIndex());
    }
  }

  /// @param isWrite whether a client has submitted a command
  /// @param writesMax how many of the last writes to list
  /// @param runsAt see [Tip#runs]; by index
  public static GroupCopy of(
      EngineName name,
      Engine engine,
      Predicate<Bytes> isWrite,
      int writesMax,
      LongFunction<SortedSet<Long>> runsAt) {
    return new LogSummary(engine).copy(name, isWrite, writesMax, runsAt);
  }

  private GroupCopy copy(
      EngineName name,
      Predicate<Bytes> isWrite,
      int writesMax,
      LongFunction<SortedSet<Long>> runsAt) {
    SortedMap<Long, Long> writes = new TreeMap<>();
    Position lastWrite = upTo(status.baseIndex());
    long listedFrom = status.baseIndex() + 1;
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
            .reduce(baseEpoch, Math::max);
    return new Position(epoch, index);
  }

  private static List<Accepted> values(MultiPaxosWrite log) {
    return log.records().stream()
        .flatMap(record ->
            (record instanceof MultiPaxosRecord.AcceptedValues(var values)
                    ? values
                    : List.<Accepted>of())
                .stream())
        .toList();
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
