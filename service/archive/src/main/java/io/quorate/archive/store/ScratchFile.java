package io.quorate.archive.store;

import io.quorate.bytes.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A temporary file that has no name, so that nothing is left if the process dies.
public final class ScratchFile implements Closeable {
  private final FileChannel channel;
  private long length;

  /// In the JVM's directory for temporary files.
  public ScratchFile() throws IOException {
    this(Path.of(System.getProperty("java.io.tmpdir")));
  }

  public ScratchFile(Path folder) throws IOException {
    this.channel =
        FileChannel.open(
            Files.createTempFile(folder, "quorate-archive-", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  public FileChannel channel() {
    return channel;
  }

  public synchronized long length() {
    return length;
  }

  /// Returns the offset of the bytes.
  public synchronized long append(Bytes bytes) throws IOException {
    long offset = length;
    write(offset, bytes);
    return offset;
  }

  public synchronized void write(long offset, Bytes bytes) throws IOException {
    ByteBuffer buffer = bytes.asBuffer().slice();
    while (buffer.hasRemaining()) {
      channel.write(buffer, offset + buffer.position());
    }
    length = Math.max(length, offset + bytes.length());
  }

  public Bytes read(long offset, int count) throws IOException {
    return read(channel, offset, count);
  }

  static Bytes read(FileChannel file, long offset, int count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(count);
    while (buffer.hasRemaining() && file.read(buffer, offset + buffer.position()) >= 0) {}
    return Bytes.wrap(buffer.array(), 0, buffer.position());
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
