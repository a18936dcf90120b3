package io.quorate.runtime.log;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.LogEntries;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.EntryIndex.Extent;
import io.quorate.wal.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Reads evicted entries from the node's log, on other threads.
///
/// A member that returns lacks entries of hundreds of groups. They take turns, and all together
/// send it no more than a window beyond what it has acknowledged. So reads go at the member's pace,
/// and need little memory.
///
/// Owned by the node's thread.
public final class LogReads {
  private static final long WINDOW_BYTES = 4 << 20;

  /// The log of one group.
  public interface Source {
    /// Begins to read entries for a member, and calls `done` in any case.
    void send(NodeId member, long first, Consumer<List<Extent>> done);

    boolean hasAcknowledged(NodeId member, long index);
  }

  public sealed interface Result {}

  public record Read(LogEntries entries) implements Result {}

  public record Failed(IOException cause) implements Result {}

  /// @param lostAt from then on the entries count as lost
  private record Sent(Source source, long last, long bytes, long lostAt) {}

  private static final class Member {
    /// The first entry that the member needs of each group.
    final SequencedMap<Source, Long> waiting = new LinkedHashMap<>();

    final List<Sent> inFlight = new ArrayList<>();
    boolean isReading;
  }

  private final NodeContext context;
  private final Ports.Log log;
  private final Map<NodeId, Member> members = new TreeMap<>();
  private boolean hasNewDamage;

  LogReads(NodeContext context, Ports.Log log) {
    this.context = context;
    this.log = log;
  }

  /// Queues a read for a member. It replaces one of the same group that waits.
  public void request(Source source, NodeId member, long first) {
    members.computeIfAbsent(member, _ -> new Member()).waiting.put(source, first);
  }

  /// Begins the next reads. To be called after the steps of a run.
  ///
  /// @return when to call again at the latest
  public long run(long now) {
    if (members.isEmpty()) {
      return Long.MAX_VALUE;
    }
    members.forEach((id, member) -> proceed(id, member, now));
    members.values().removeIf(member -> !member.isReading && member.inFlight.isEmpty());
    return members.values().stream()
        .filter(member -> !member.isReading)
        .mapToLong(member -> member.inFlight.getFirst().lostAt)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private void proceed(NodeId id, Member member, long now) {
    if (member.isReading) {
      return;
    }
    member.inFlight.removeIf(
        sent -> sent.lostAt <= now || sent.source.hasAcknowledged(id, sent.last));
    boolean hasRoom = member.inFlight.stream().mapToLong(Sent::bytes).sum() < WINDOW_BYTES;
    while (hasRoom && !member.isReading && !member.waiting.isEmpty()) {
      Map.Entry<Source, Long> next = member.waiting.pollFirstEntry();
      member.isReading = true;
      next.getKey().send(id, next.getValue(), extents -> sent(member, next.getKey(), extents));
    }
  }

  private void sent(Member member, Source source, List<Extent> extents) {
    member.isReading = false;
    if (!extents.isEmpty()) {
      member.waiting.remove(source); // a repetition: the engine asks again if it needs more
      long bytes = extents.stream().mapToLong(Extent::bytes).sum();
      member.inFlight.add(
          new Sent(
              source,
              extents.getLast().last(),
              bytes,
              context.now() + context.electionTimeoutNanos()));
    }
  }

  /// Reads some extents of a group at once.
  public void read(long group, List<Extent> extents, Consumer<Result> done) {
    context.background(() -> readNow(group, extents), done);
  }

  private Result readNow(long group, List<Extent> extents) {
    List<LogRecord> records;
    try {
      records = log.read(extents.stream().map(Extent::location).toList());
    } catch (IOException e) {
      return new Failed(e);
    }
    List<LogEntries> parts = new ArrayList<>();
    for (LogRecord record : records) {
      Extent extent = extents.get(parts.size());
      parts.add(
          LogEntries.in(RecordCodec.decode(record))
              .map(all -> all.between(extent.first(), extent.last()))
              .filter(part -> record.group() == group && part.size() == extent.count())
              .orElseThrow(() ->
                  new InvariantViolation("the log lacks %s of group %d".formatted(extent, group))));
    }
    return new Read(parts.getFirst().followedBy(parts.subList(1, parts.size())));
  }

  /// A record that is still in the log could not be read.
  public void damageFound() {
    hasNewDamage = true;
    context.delays().failedLogReads().increment();
  }

  /// Whether damage was found since the last call.
  public boolean takeDamage() {
    boolean wasFound = hasNewDamage;
    hasNewDamage = false;
    return wasFound;
  }
}
