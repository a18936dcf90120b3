package io.quorate.archive.format;

import io.quorate.archive.store.ScratchFile;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import java.io.Closeable;
import java.io.IOException;

/// An object that is being written. It reaches the store only when it is complete. Thread-safe.
public final class NewObject implements Closeable {
  private final Archive archive;
  private final String name;
  private final long point;
  private final ScratchFile file;

  /// @param point its number if the object is a point, otherwise 0
  NewObject(Archive archive, String name, long point) throws IOException {
    this.archive = archive;
    this.name = name;
    this.point = point;
    this.file = new ScratchFile();
    if (point > 0) {
      file.append(Bytes.wrap(new byte[Timeline.ROOT_BYTES]));
    }
  }

  public Extent append(Bytes content) throws IOException {
    byte[] compressed = Blocks.compress(content);
    synchronized (this) {
      Bytes block = Blocks.seal(archive.cipher(), name, file.length(), compressed);
      return new Extent(point, file.append(block), block.length());
    }
  }

  public long length() {
    return file.length();
  }

  /// Stores a point.
  ///
  /// @return false if the store has one with this number
  public boolean store(Point head) throws IOException {
    Encoder root = new Encoder().u64(head.time().toEpochMilli());
    Encoder appendix = new Encoder();
    Bytes encoded = head.encode(appendix);
    int appendixBytes = append(appendix.toBytes()).length();
    append(encoded).writeTo(root).varint(appendixBytes);
    file.write(0, Blocks.seal(archive.cipher(), name, 0, Blocks.compress(root.toBytes())));
    return archive.store().create(name, file.channel());
  }

  /// Stores a base. Its name is random, so an object that has it is from an attempt of this call.
  public void store() throws IOException {
    var _ = archive.store().create(name, file.channel());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
