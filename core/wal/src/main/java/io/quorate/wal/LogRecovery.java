package io.quorate.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads a log from its first batch to its end, and distinguishes an incomplete last batch from
/// damage. It does not change the disk; [TailRepair] does.
///
/// The rules rely on the order of writes: a batch is written only after the one before it was
/// synced, and the header of a segment is durable before its first batch. So everything before a
/// valid batch header has been durable. The manifest also records a durable end. It is written when
/// a segment is created, and when the log is opened and closed.
///
/// If there is no valid batch at the place of the next one:
///
/// | found | verdict |
/// | --- | --- |
/// | only zeros to the end of the segment | continue with the next segment, or the log ends here |
/// | a valid batch that does not continue the one before it | damage: a batch between is missing |
/// | a valid batch header anywhere later | damage |
/// | the manifest's durable end lies behind it | damage |
/// | not only zeros in a later segment | damage |
/// | header bad, and its last byte is zero | torn |
/// | header bad, and all of it in one of the sectors it spans is zero | torn |
/// | header bad otherwise | damage |
/// | header good, the batch's last byte is zero | torn |
/// | header good, more all-zero pieces ([Sectors]) than it says | torn |
/// | header good otherwise | damage |
///
/// Reason: a crash loses whole sectors of the last batch. They read as zeros, because a segment
/// holds zeros where nothing was written. A complete batch is never called torn, because it may
/// have been acknowledged. The marks at the end of headers and trailers have several bits set, so
/// one flipped bit cannot make them zero.
///
/// For example, the last batch spans sectors 10 to 13 and a crash has lost sector 12. The header
/// says that no sector of the batch is zero, but one is: the batch is torn. If sector 12 holds
/// other bytes instead, no sector is zero and a checksum fails: that is damage.
///
/// A part that the disk cannot read ([UnreadableException]) is always damage.
///
/// Behind the manifest's durable end some cases are ambiguous. A synced sector of the last batch
/// that later turned to zeros, or whose only set bit flipped, looks like one that was never
/// written. A disk that keeps half of a sector makes a harmless tail look like damage.
final class LogRecovery {
  private final Disk disk;
  private final Manifest manifest;
  private final RecordVisitor visitor;
  private final BatchFormat format;

  private Position end;
  private int chain;
  private Optional<BatchHeader> lastBatch = Optional.empty();
  private ByteBuffer lastBytes = ByteBuffer.allocate(0);
  private Optional<TornTail> torn = Optional.empty();

  LogRecovery(Disk disk, Manifest manifest, RecordVisitor visitor) {
    this.disk = disk;
    this.manifest = manifest;
    this.visitor = visitor;
    this.format = new BatchFormat(manifest.identity());
    this.end = new Position(manifest.first(), Segment.HEADER_BYTES);
  }

  /// An incomplete last batch.
  ///
  /// @param at where it begins
  /// @param bytes up to its last byte that is not zero
  record TornTail(Position at, long bytes, String reason) {}

  /// The result of the recovery.
  ///
  /// @param end where its last valid batch ends
  /// @param chain the checksum of its last record
  record Found(Position end, int chain, Optional<LastBatch> lastBatch, Optional<TornTail> torn) {}

  /// The last valid batch.
  ///
  /// @param bytes as they were verified
  record LastBatch(Position start, ByteBuffer bytes) {}

  /// Passes every record to the visitor.
  ///
  /// @throws DamagedLogException if a record that may have been acknowledged is altered or missing.
  ///   The visitor has then seen the records before it
  Found replay() throws IOException {
    checkFiles();
    for (long number = manifest.first(); number <= manifest.last(); number++) {
      try (Segment segment = Segment.open(disk, number, manifest.identity())) {
        var reader = new SegmentReader(segment, format);
        if (torn.isEmpty()) {
          replay(reader);
        } else {
          requireBlank(reader);
        }
      }
    }
    if (end.compareTo(manifest.durable()) < 0) {
      throw damage(
          firstMissing(manifest.durable()),
          "the log ends here, but it was durable up to " + manifest.durable());
    }
    return new Found(
        end, chain, lastBatch.map(last -> new LastBatch(last.start(), lastBytes)), torn);
  }

  private void checkFiles() throws IOException {
    List<Long> present = Segment.numbers(disk);
    for (long number = manifest.first(); number <= manifest.last(); number++) {
      if (!present.contains(number)) {
        throw new DamagedLogException(
            disk.path(Segment.name(number)),
            0,
            "the segment is missing; the log consists of segments %x to %x"
                .formatted(manifest.first(), manifest.last()));
      }
      Segment.open(disk, number, manifest.identity()).close();
    }
    for (long number : present) {
      if (number > manifest.last()) {
        checkUnlisted(number);
      }
    }
  }

  /// A crash after creating a segment and before naming it in the manifest leaves a blank one.
  private void checkUnlisted(long number) throws IOException {
    try (Segment segment = Segment.open(disk, number, manifest.identity())) {
      if (!Segment.isBlank(segment.file())) {
        throw new DamagedLogException(
            segment.path(),
            Segment.HEADER_BYTES,
            "it holds records, but the manifest knows segments up to %x only: the manifest is older"
                    .formatted(manifest.last())
                + " than the log");
      }
    } catch (UnreadableException e) {
      throw new DamagedLogException(
          disk.path(Segment.name(number)), Segment.HEADER_BYTES, Segment.unreadable(e));
    }
  }

  private void replay(SegmentReader reader) throws IOException {
    long offset = Segment.HEADER_BYTES;
    while (torn.isEmpty()) {
      Position at = new Position(reader.segment().number(), offset);
      Optional<BatchHeader> header = reader.header(offset);
      if (header.isEmpty() && reader.endOfData(offset) == offset) {
        return;
      }
      if (header.isEmpty()) {
        torn =
            Optional.of(judge(reader, at, offset, "no valid batch header", headerGap(reader, at)));
      } else {
        replay(reader, header.get());
        offset += header.get().length();
      }
    }
  }

  private void replay(SegmentReader reader, BatchHeader header) throws IOException {
    requireContinuation(header);
    switch (reader.decode(header)) {
      case BatchFormat.Decoded.Valid(var records, var lastChecksum) -> {
        keepBytes(reader, header);
        List<RecordLocation> locations = new ArrayList<>(records.size());
        BatchFormat.locate(lastBytes, 0, header.start(), locations);
        for (int i = 0; i < records.size(); i++) {
          LogRecord record = records.get(i);
          visitor.visit(locations.get(i), record.type(), record.group(), record.content());
        }
        chain = lastChecksum;
        end = header.end();
        lastBatch = Optional.of(header);
      }
      case BatchFormat.Decoded.Invalid(var at, var reason, _) ->
          torn =
              Optional.of(
                  judge(
                      reader,
                      header.start(),
                      header.start().offset() + at,
                      reason,
                      bodyGap(reader, header)));
    }
  }

  /// Keeps the bytes of the last batch: the page cache may drop a batch that was never synced, and
  /// [TailRepair] has to write it again.
  private void keepBytes(SegmentReader reader, BatchHeader header) {
    int length = header.length();
    if (lastBytes.capacity() < length) {
      lastBytes = ByteBuffer.allocateDirect(length);
    }
    ByteBuffer read = reader.bytes(header.start().offset(), length);
    lastBytes.clear().put(read.slice(read.position(), length)).flip();
  }

  private void requireContinuation(BatchHeader header) {
    boolean oldest = lastBatch.isEmpty() && header.start().equals(end);
    if (oldest && manifest.first() > 1) {
      chain = header.chain();
    } else if (!header.durable().equals(end)) {
      throw damage(
          firstMissing(header.durable()),
          "a batch is missing; the one at %s was written when the log was durable up to %s"
              .formatted(header.start(), header.durable()));
    } else if (header.chain() != chain) {
      throw damage(header.start(), "the batch does not continue the checksum of the one before it");
    }
  }

  /// Where the first missing batch begins.
  private Position firstMissing(Position durable) {
    return durable.segment() > end.segment()
        ? new Position(durable.segment(), Segment.HEADER_BYTES)
        : end;
  }

  /// Decides whether an invalid batch at `start` is torn.
  ///
  /// @param faultAt the offset of the fault
  /// @param gap the part that a crash has lost, if one is visible
  /// @throws DamagedLogException if the batch is damaged
  private TornTail judge(
      SegmentReader reader, Position start, long faultAt, String fault, Optional<String> gap)
      throws IOException {
    Position faulty = new Position(start.segment(), faultAt);
    Optional<BatchHeader> later = reader.firstHeader(start.offset() + Long.BYTES);
    for (long number = start.segment() + 1;
        later.isEmpty() && number <= manifest.last();
        number++) {
      later = firstHeaderOf(number);
    }
    if (later.isPresent()) {
      throw damage(
          faulty,
          "%s, though a later batch at %s was written after it was durable"
              .formatted(fault, later.get().start()));
    }
    if (start.compareTo(manifest.durable()) < 0) {
      throw damage(
          faulty, "%s, though the log was durable up to %s".formatted(fault, manifest.durable()));
    }
    String reason =
        gap.orElseThrow(() ->
            damage(faulty, "%s, though no part of the last batch is missing".formatted(fault)));
    long bytes = reader.endOfData(start.offset()) - start.offset();
    return new TornTail(start, bytes, "%s: %s".formatted(reason, fault));
  }

  private Optional<BatchHeader> firstHeaderOf(long number) throws IOException {
    try (Segment segment = Segment.open(disk, number, manifest.identity())) {
      return new SegmentReader(segment, format).firstHeader(Segment.HEADER_BYTES);
    }
  }

  private Optional<String> headerGap(SegmentReader reader, Position start) {
    int length = (int) Math.min(BatchHeader.BYTES, reader.segment().bytes() - start.offset());
    var bytes = reader.bytes(start.offset(), length);
    int at = bytes.position();
    if (bytes.get(at + length - 1) == 0) {
      return Optional.of("the header of the last batch was not completed");
    }
    return Sectors.zeroPieces(bytes, at, length, start.offset()) > 0
        ? Optional.of("a sector with a part of the last batch's header was not written")
        : Optional.empty();
  }

  private Optional<String> bodyGap(SegmentReader reader, BatchHeader header) {
    var bytes = reader.bytes(header.start().offset(), header.length());
    int at = bytes.position();
    if (bytes.get(at + header.length() - 1) == 0) {
      return Optional.of("the last batch was not completed");
    }
    int zeros = Sectors.zeroPieces(bytes, at, header.length(), header.start().offset());
    return zeros > header.zeroPieces()
        ? Optional.of(
            "the last batch lacks %d of its sectors".formatted(zeros - header.zeroPieces()))
        : Optional.empty();
  }

  private void requireBlank(SegmentReader reader) {
    if (reader.endOfData(Segment.HEADER_BYTES) > Segment.HEADER_BYTES) {
      throw damage(
          new Position(reader.segment().number(), Segment.HEADER_BYTES),
          "it is not blank, though the log ends in a segment before it");
    }
  }

  private DamagedLogException damage(Position at, String what) {
    return new DamagedLogException(disk.path(Segment.name(at.segment())), at.offset(), what);
  }
}
