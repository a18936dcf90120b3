package io.quorate.simulator.world;

import io.quorate.runtime.DiskSpace;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.codec.StoredVersion;
import io.quorate.runtime.port.Ports;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.Wal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Writes a node's log as the log thread does in production: records that are submitted while the
/// disk is busy form the next batch.
final class SimulatedLog implements Ports.Log {
  private static final Rule RECORDS_ARE_VERIFIED = new Rule("RecordsAreVerified");

  /// An upper bound for the bytes of a batch beside its records.
  private static final int BATCH_OVERHEAD_MAX = 512;

  /// @param version the cluster version in these records or earlier ones of this process
  private record Submission(long ticket, List<LogRecord> records, StoredVersion version) {}

  private final Wal wal;
  private final Machine machine;
  private final BackgroundWork background;
  private final int segmentBytes;
  private final LongConsumer durable;
  private final Consumer<List<RecordLocation>> located;
  private final ArrayDeque<Submission> waiting = new ArrayDeque<>();
  private List<Submission> batch = List.of();
  private StoredVersion submittedVersion = StoredVersion.INITIAL;
  private StoredVersion durableVersion = StoredVersion.INITIAL;

  /// @param background creates and deletes segments
  /// @param durable receives the ticket up to which everything is durable
  SimulatedLog(
      Wal wal,
      Machine machine,
      BackgroundWork background,
      int segmentBytes,
      Consumer<List<RecordLocation>> located,
      LongConsumer durable) {
    this.located = located;
    this.wal = wal;
    this.machine = machine;
    this.background = background;
    this.segmentBytes = segmentBytes;
    this.durable = durable;
  }

  @Override
  public void write(long ticket, List<LogRecord> records) {
    records.forEach(wal::storedLength);
    records.forEach(machine.memberships()::onSubmit);
    for (LogRecord record : records) {
      if (record.group() < ReplicatedGroup.FIRST
          && RecordCodec.decode(record) instanceof NodeRecord.Version(var version)) {
        submittedVersion = version;
      }
    }
    waiting.add(new Submission(ticket, List.copyOf(records), submittedVersion));
    if (batch.isEmpty()) {
      begin();
    }
  }

  @Override
  public List<LogRecord> read(List<RecordLocation> locations) throws IOException {
    background.beforeLogRead();
    boolean isDamaged = machine.faults().damageIfPlanned(locations);
    try {
      List<LogRecord> records = wal.read(locations);
      RECORDS_ARE_VERIFIED.require(
          !isDamaged, "node %s takes a damaged record for intact", machine.id());
      machine.onLogRead(true);
      return records;
    } catch (IOException e) {
      machine.onLogRead(false);
      throw e;
    }
  }

  @Override
  public long segmentBytes() {
    return wal.segmentBytes();
  }

  @Override
  public boolean fits(LogRecord record) {
    return wal.fits(record);
  }

  @Override
  public void requireHealthy() {
    wal.requireHealthy();
  }

  @Override
  public boolean full() {
    if (wal.full() && background.isLogIdle()) {
      wal.retrySpare();
    }
    return wal.full() || machine.disk().space().isFull();
  }

  @Override
  public boolean reserveExhausted() {
    return wal.reserveExhausted();
  }

  @Override
  public long segment() {
    return wal.position().segment();
  }

  @Override
  public void dropBefore(long segment) {
    wal.dropBefore(segment);
  }

  @Override
  public DiskSpace space() {
    return machine.disk().space();
  }

  @Override
  public long firstSegment() {
    return wal.firstSegment();
  }

  @Override
  public boolean endSegment(long segment, boolean savesSpace) {
    return wal.endSegment(segment, savesSpace);
  }

  /// The last cluster version that this process has submitted.
  StoredVersion submittedVersion() {
    return submittedVersion;
  }

  /// The last cluster version that this process has made durable.
  StoredVersion durableVersion() {
    return durableVersion;
  }

  boolean isBusy() {
    return !batch.isEmpty();
  }

  private void begin() {
    batch = List.copyOf(waiting);
    waiting.clear();
    machine.afterSync(this::end);
  }

  private void end() {
    append();
    machine.onPersist(records(batch));
    long ticket = batch.getLast().ticket;
    durableVersion = batch.getLast().version;
    batch = List.of();
    if (!waiting.isEmpty()) {
      begin();
    }
    durable.accept(ticket);
  }

  private static int records(List<Submission> submissions) {
    int count = 0;
    for (Submission each : submissions) {
      count += each.records.size();
    }
    return count;
  }

  /// Writes everything that was submitted, and closes the log.
  void close() {
    append();
    batch = List.copyOf(waiting);
    append();
    background.finishForLog();
    wal.close();
  }

  /// Writes and syncs the current batch.
  void append() {
    List<LogRecord> records = new ArrayList<>();
    batch.forEach(submission -> records.addAll(submission.records));
    if (mayNeedSegment(records)) {
      background.finishForLog();
    }
    located.accept(wal.append(records));
  }

  private boolean mayNeedSegment(List<LogRecord> records) {
    long end = wal.position().offset() + BATCH_OVERHEAD_MAX;
    for (LogRecord record : records) {
      end += wal.storedLength(record);
    }
    return end > segmentBytes;
  }
}
