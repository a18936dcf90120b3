package io.quorate.wal;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A copy-on-write view of a directory. Names are in memory, and a file is copied when it is first
/// written. On Unix the copies have no names, so even a killed process leaves nothing behind.
///
/// It never throws a [DiskFullException], after which writers would wait for room.
final class OverlayDisk implements Disk {
  private final Path directory;
  private final Path scratch;
  private final SortedMap<String, Content> byName = new TreeMap<>();

  /// Also those whose names were deleted.
  private final List<Content> all = new ArrayList<>();

  /// The bytes of a file, which all its users share. Guarded by the disk.
  private static final class Content {
    /// Null as soon as the bytes are in a temporary file.
    @Nullable Path original;

    /// That of an original is open only while it has users.
    @Nullable FileChannel channel;

    int users;
  }

  OverlayDisk(Path directory, Path scratch) {
    this.directory = directory;
    this.scratch = scratch;
  }

  synchronized void addCopy(String name, FileChannel source) throws IOException {
    add(name).channel = copyOf(source);
  }

  /// Adds the files of the directory of which there is no copy.
  synchronized void addOriginals() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(file -> !byName.containsKey(file.getFileName().toString()))
          .forEach(file -> add(file.getFileName().toString()).original = file);
    }
  }

  private Content add(String name) {
    Content content = new Content();
    all.add(content);
    byName.put(name, content);
    return content;
  }

  private Content find(String name) throws NoSuchFileException {
    Content content = byName.get(name);
    if (content == null) {
      throw new NoSuchFileException(path(name));
    }
    return content;
  }

  private FileChannel temporary() throws IOException {
    return FileChannel.open(
        Files.createTempFile(scratch, "quorate-", ".tmp"), READ, WRITE, DELETE_ON_CLOSE);
  }

  private FileChannel copyOf(FileChannel source) throws IOException {
    FileChannel copy = temporary();
    try {
      for (long at = 0; at < source.size(); ) {
        at += source.transferTo(at, Long.MAX_VALUE, copy);
      }
      return copy;
    } catch (IOException e) {
      copy.close();
      throw cannotWrite(e);
    }
  }

  private IOException cannotWrite(IOException cause) {
    return new IOException(
        "cannot write a temporary file in %s: %s".formatted(scratch, cause.getMessage()), cause);
  }

  @Override
  public synchronized List<String> list() {
    return List.copyOf(byName.keySet());
  }

  @Override
  public synchronized DiskFile open(String name) throws IOException {
    Content content = find(name);
    if (content.channel == null && content.original != null) {
      content.channel = FileChannel.open(content.original, READ);
    }
    return new OpenFile(name, content);
  }

  @Override
  public synchronized DiskFile create(String name) throws IOException {
    FileChannel channel = temporary();
    Content content = add(name);
    content.channel = channel;
    return new OpenFile(name, content);
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    var _ = find(name);
    byName.remove(name);
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    Content content = find(from);
    byName.remove(from);
    byName.put(to, content);
  }

  @Override
  public void sync() {}

  @Override
  public String path(String name) {
    return directory.resolve(name).toString();
  }

  /// See [ReadOnlyDirectory#disk].
  @Override
  public void close() {}

  /// Closes all files, and deletes the temporary ones.
  synchronized void discard() throws IOException {
    byName.clear();
    for (Content content : all) {
      if (content.channel != null) {
        content.channel.close();
      }
    }
  }

  private final class OpenFile implements DiskFile {
    private final String name;
    private final Content content;
    private boolean isClosed;

    OpenFile(String name, Content content) {
      this.name = name;
      this.content = content;
      content.users++;
    }

    private FileChannel channel() throws ClosedChannelException {
      if (isClosed || content.channel == null) {
        throw new ClosedChannelException();
      }
      return content.channel;
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      synchronized (OverlayDisk.this) {
        if (content.original != null) {
          FileChannel original = channel();
          content.channel = copyOf(original);
          content.original = null;
          original.close();
        }
        try {
          for (long at = offset; source.hasRemaining(); ) {
            at += channel().write(source, at);
          }
        } catch (IOException e) {
          throw cannotWrite(e);
        }
      }
    }

    @Override
    public void read(ByteBuffer target, long offset) throws IOException {
      synchronized (OverlayDisk.this) {
        FileChannel channel = channel();
        long start = offset - target.position();
        try {
          while (target.hasRemaining() && channel.read(target, start + target.position()) >= 0) {}
        } catch (IOException e) {
          throw new UnreadableException(
              "%s at byte %d: %s".formatted(path(name), start + target.position(), e.getMessage()),
              e);
        }
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (OverlayDisk.this) {
        return channel().size();
      }
    }

    @Override
    public void sync() {}

    @Override
    public void close() throws IOException {
      synchronized (OverlayDisk.this) {
        if (!isClosed && --content.users == 0 && content.original != null) {
          channel().close();
          content.channel = null;
        }
        isClosed = true;
      }
    }
  }
}
