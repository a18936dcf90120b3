package io.quorate.server.cluster;

import io.quorate.bytes.Encoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The encoding of a [ClusterState], or of a part of it, as a sequence of fields and tables. Its
/// checksum and length are known without encoding the rows that earlier versions had, too.
final class StateEncoding {
  /// Writes a row of a table.
  interface RowWriter<V> {
    void write(String name, V row, Encoder out);
  }

  /// The format of a table's rows; a constant.
  static final class Rows<V> {
    private final RowWriter<V> writer;
    private final ChunkedMap.Summary<String, V, Checksum> checksum;

    Rows(RowWriter<V> writer) {
      this.writer = writer;
      this.checksum =
          new ChunkedMap.Summary<>(
              rows -> checksumOf(out -> write(rows, out)), Checksum::followedBy);
    }

    private void write(Collection<Map.Entry<String, V>> rows, Encoder out) {
      rows.forEach(row -> writer.write(row.getKey(), row.getValue(), out));
    }
  }

  private record Part(Consumer<Encoder> writer, Supplier<Checksum> checksum) {}

  private final List<Part> parts = new ArrayList<>();

  /// @param writer may run later, and on another thread
  void add(Consumer<Encoder> writer) {
    parts.add(new Part(writer, () -> checksumOf(writer)));
  }

  <V> void add(ChunkedMap<String, V> table, Rows<V> format) {
    parts.add(
        new Part(out -> format.write(table.entrySet(), out), () -> table.summary(format.checksum)));
  }

  void writeTo(Encoder out) {
    parts.forEach(part -> part.writer.accept(out));
  }

  Checksum checksum() {
    return parts.stream()
        .map(part -> part.checksum.get())
        .reduce(Checksum.EMPTY, Checksum::followedBy);
  }

  private static Checksum checksumOf(Consumer<Encoder> writer) {
    Encoder out = new Encoder();
    writer.accept(out);
    return Checksum.of(out.toBytes());
  }
}
