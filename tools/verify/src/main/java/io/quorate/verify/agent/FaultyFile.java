package io.quorate.verify.agent;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A file whose writes and syncs depend on the state of the [Machine].
public final class FaultyFile extends FileChannel {
  private final FileChannel file;
  private final UnsyncedWrites unsynced;

  private FaultyFile(FileChannel file, Path path) throws IOException {
    this.file = file;
    this.unsynced =
        UnsyncedWrites.of(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
  }

  /// Replaces [FileChannel#open(Path, OpenOption...)].
  public static FileChannel open(Path path, OpenOption... options) throws IOException {
    return Machine.change(() -> new FaultyFile(FileChannel.open(path, options), path));
  }

  /// Replaces [FileChannel#open(Path, Set, FileAttribute...)].
  public static FileChannel open(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return Machine.change(() -> new FaultyFile(FileChannel.open(path, options, attributes), path));
  }

  @Override
  public int write(ByteBuffer source, long offset) throws IOException {
    return Machine.change(() -> {
      Machine.requireSpace(offset + source.remaining(), file.size());
      return unsynced.write(file, source, offset);
    });
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    int written = write(source, file.position());
    file.position(file.position() + written);
    return written;
  }

  @Override
  public long write(ByteBuffer[] sources, int first, int count) throws IOException {
    long written = 0;
    for (int i = first; i < first + count; i++) {
      written += write(sources[i]);
    }
    return written;
  }

  @Override
  public void force(boolean metadata) throws IOException {
    Machine.change(() -> {
      long count = unsynced.count();
      if (Machine.beginSync()) {
        file.force(metadata);
        unsynced.synced(count);
      }
      return true;
    });
  }

  /// What was cut off cannot come back, so earlier writes count as durable.
  @Override
  public FileChannel truncate(long size) throws IOException {
    return Machine.change(() -> {
      file.truncate(size);
      unsynced.synced(unsynced.count());
      return this;
    });
  }

  /// A loss of power needs the channel until its writes are durable.
  @Override
  protected void implCloseChannel() throws IOException {
    if (!unsynced.need(file)) {
      file.close();
    }
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    return file.read(target);
  }

  @Override
  public long read(ByteBuffer[] targets, int first, int count) throws IOException {
    return file.read(targets, first, count);
  }

  @Override
  public int read(ByteBuffer target, long offset) throws IOException {
    return file.read(target, offset);
  }

  @Override
  public long position() throws IOException {
    return file.position();
  }

  @Override
  public FileChannel position(long offset) throws IOException {
    file.position(offset);
    return this;
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public long transferTo(long offset, long count, WritableByteChannel target) throws IOException {
    return file.transferTo(offset, count, target);
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long offset, long count) {
    throw new UnsupportedOperationException("no server writes in this way");
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long offset, long size) throws IOException {
    if (!mode.equals(MapMode.READ_ONLY)) {
      throw new UnsupportedOperationException("no server writes in this way");
    }
    return file.map(mode, offset, size);
  }

  @Override
  public FileLock lock(long offset, long size, boolean shared) throws IOException {
    return file.lock(offset, size, shared);
  }

  @Override
  public @Nullable FileLock tryLock(long offset, long size, boolean shared) throws IOException {
    return file.tryLock(offset, size, shared);
  }
}
