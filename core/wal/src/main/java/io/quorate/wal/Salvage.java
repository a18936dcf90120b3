package io.quorate.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/// Reads every valid record of a damaged log. That works because a batch header can be verified
/// without the batches before it, and without the header of its segment.
final class Salvage {
  private Salvage() {}

  /// The identity of the log, from the first segment with a valid header.
  static Optional<Identity> identity(Disk disk) throws IOException {
    for (long number : Segment.numbers(disk)) {
      try (DiskFile file = disk.open(Segment.name(number))) {
        Optional<Identity> found = Segment.identity(file);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  static void visit(Disk disk, RecordVisitor visitor) throws IOException {
    Optional<Identity> identity = Wal.identity(disk);
    List<Long> numbers = identity.isPresent() ? Segment.numbers(disk) : List.of();
    for (long number : numbers) {
      try (DiskFile file = disk.open(Segment.name(number))) {
        int bytes = (int) Math.min(Integer.MAX_VALUE, file.size());
        Segment segment =
            new Segment(number, disk.path(Segment.name(number)), bytes, new ReadableSectors(file));
        visit(new SegmentReader(segment, new BatchFormat(identity.orElseThrow())), number, visitor);
      }
    }
  }

  private static void visit(SegmentReader reader, long number, RecordVisitor visitor) {
    long from = Segment.HEADER_BYTES;
    for (Optional<BatchHeader> next = reader.firstHeader(from);
        next.isPresent();
        next = reader.firstHeader(from)) {
      BatchHeader header = next.get();
      from = header.start().offset() + Long.BYTES;
      switch (reader.decode(header)) {
        case BatchFormat.Decoded.Valid(var records, _) -> {
          ByteBuffer batch = reader.bytes(header.start().offset(), header.length());
          List<RecordLocation> locations = new ArrayList<>();
          BatchFormat.locate(batch, batch.position(), header.start(), locations);
          visit(records, locations::get, visitor);
          from = header.end().offset();
        }
        case BatchFormat.Decoded.Invalid(_, _, var left) ->
            visit(left, _ -> RecordLocation.somewhereIn(number), visitor);
      }
    }
  }

  private static void visit(
      List<LogRecord> records, IntFunction<RecordLocation> location, RecordVisitor visitor) {
    for (int i = 0; i < records.size(); i++) {
      LogRecord record = records.get(i);
      visitor.visit(location.apply(i), record.type(), record.group(), record.content());
    }
  }

  /// A file whose unreadable sectors are read as zeros.
  private record ReadableSectors(DiskFile file) implements DiskFile {
    @Override
    public void read(ByteBuffer target, long offset) throws IOException {
      int position = target.position();
      int limit = target.limit();
      try {
        file.read(target, offset);
      } catch (UnreadableException _) {
        for (int at = position; at < limit; at += Sectors.BYTES) {
          target.limit(Math.min(limit, at + Sectors.BYTES)).position(at);
          readSector(target, offset + at - position);
        }
        target.limit(limit).position(limit);
      }
    }

    private void readSector(ByteBuffer target, long offset) throws IOException {
      int at = target.position();
      try {
        file.read(target, offset);
      } catch (UnreadableException _) {
        target.position(at);
      }
      while (target.hasRemaining()) {
        target.put((byte) 0);
      }
    }

    @Override
    public void write(ByteBuffer source, long offset) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void sync() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
