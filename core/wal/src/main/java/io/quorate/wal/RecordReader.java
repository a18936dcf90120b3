package io.quorate.wal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Reads single records of a log that is being written. It opens the segments itself, so it shares
/// nothing with the writer, and a segment may be deleted at any time.
final class RecordReader {
  private RecordReader() {}

  static List<LogRecord> read(Disk disk, Identity identity, List<RecordLocation> locations)
      throws IOException {
    BatchFormat format = new BatchFormat(identity);
    ByteBuffer buffer =
        ByteBuffer.allocate(locations.stream().mapToInt(RecordLocation::length).max().orElse(0));
    List<LogRecord> records = new ArrayList<>(locations.size());
    while (records.size() < locations.size()) {
      long segment = locations.get(records.size()).segment();
      String path = disk.path(Segment.name(segment));
      try (DiskFile file = disk.open(Segment.name(segment))) {
        for (RecordLocation at : locations.subList(records.size(), locations.size())) {
          if (at.segment() != segment) {
            break;
          }
          file.readTwice(buffer.clear().limit(at.length()), at.offset());
          records.add(
              format
                  .decodeOne(buffer.flip(), at.chain())
                  .orElseThrow(() ->
                      new IOException(
                          "the record at byte %d of %s is damaged".formatted(at.offset(), path))));
        }
      }
    }
    return records;
  }
}
