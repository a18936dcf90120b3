package io.quorate.wal;

import io.quorate.bytes.system.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A directory of the real file system, locked so that no other process uses it at the same time.
///
/// Two files are locked: `lock` and the manifest of the log. An operator may take the first for a
/// leftover and delete it while the process runs. The second then still keeps other processes out.
///
/// Threads that use it must not be interrupted: the JDK closes the file channel that an interrupted
/// thread uses.
public final class FileDisk implements Disk {
  /// Freeing 4 MiB takes a device about as long as a slow sync.
  private static final int FREED_AT_ONCE = 4 << 20;

  /// The file that is locked. It stays when the process has ended.
  public static final String LOCK = "lock";

  /// Copy-on-write file systems: they write changed data to a new place and may have no room for
  /// it.
  private static final Set<String> COPYING = Set.of("btrfs", "zfs", "bcachefs", "nilfs2", "apfs");

  /// What this process has open. The operating system takes a process's lock away when any channel
  /// of the file is closed, so nobody here may open the lock file of a directory that is in use,
  /// not even to find it locked.
  static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Path realDirectory;
  private final FileChannel lock;

  /// The directory. With this, [#sync] succeeds also if the process has reached its limit of open
  /// files.
  private final FileChannel entries;

  private final boolean synced;

  /// What was opened of the manifest. The operating system takes the lock away when any of them is
  /// closed, so they stay open as long as this disk.
  private final List<FileChannel> manifests = new CopyOnWriteArrayList<>();

  /// The files that are open, by their paths. A deleted file is not among them.
  private final Map<Path, Content> open = new HashMap<>();

  /// The content of an open file. Guarded by [#open].
  private static final class Content {
    private int users;

    /// The size with which it was deleted.
    private long unfreed;

    private boolean isDeleted;
  }

  /// See [#unfreed]. Guarded by [#open].
  private long unfreed;

  /// See [#unfreedFiles]. Guarded by [#open].
  private int unfreedFiles;

  private final AtomicInteger descriptors = new AtomicInteger();

  private final int tag = ThreadLocalRandom.current().nextInt();

  private FileDisk(
      Path directory, Path realDirectory, FileChannel lock, FileChannel entries, boolean synced) {
    this.directory = directory;
    this.realDirectory = realDirectory;
    this.lock = lock;
    this.entries = entries;
    this.synced = synced;
  }

  /// Opens a directory, making it if it is missing.
  ///
  /// @throws DirectoryInUseException if another process, or another part of this one, has it open
  public static FileDisk open(Path directory) throws IOException {
    return open(directory, true);
  }

  /// As [#open], but never waits for the device: written data survive the end of this process, and
  /// not that of the operating system. For tests.
  public static FileDisk openWithoutSyncs(Path directory) throws IOException {
    return open(directory, false);
  }

  private static FileDisk open(Path directory, boolean synced) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    createDurably(absolute);
    Path real = absolute.toRealPath();
    FileChannel entries = FileChannel.open(absolute, StandardOpenOption.READ);
    if (!IN_USE.add(real)) {
      entries.close();
      throw new DirectoryInUseException(absolute.toString());
    }
    try {
      FileDisk disk = new FileDisk(absolute, real, lock(absolute), entries, synced);
      OwnerOnlyPermissions.restrict(absolute);
      disk.lockManifest();
      return disk;
    } catch (IOException | RuntimeException e) {
      entries.close();
      IN_USE.remove(real);
      throw e;
    }
  }

  private void lockManifest() throws IOException {
    if (Files.exists(directory.resolve(ManifestFile.NAME))) {
      try {
        open(ManifestFile.NAME).close();
      } catch (IOException | RuntimeException e) {
        close();
        throw e;
      }
    }
  }

  private static void createDurably(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (Files.isDirectory(directory) || parent == null) {
      return;
    }
    createDurably(parent);
    Files.createDirectory(directory, OwnerOnlyPermissions.directoryIn(parent));
    DurableFiles.sync(parent);
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      lock(directory, channel);
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /// The lock is held until its channel is closed. The disk keeps the channel open.
  private static void lock(Path directory, FileChannel channel) throws IOException {
    @Nullable FileLock taken = channel.tryLock();
    if (taken == null) {
      throw new DirectoryInUseException(directory.toString());
    }
  }

  /// Makes everything durable that was written without syncs.
  public void syncAll() throws IOException {
    try {
      for (String name : list()) {
        if (!name.equals(LOCK) && !name.startsWith(ManifestFile.NAME)) {
          // Closing one of the other files would end its lock.
          DurableFiles.sync(directory.resolve(name));
        }
      }
      for (FileChannel manifest : manifests) {
        manifest.force(true);
      }
      DurableFiles.sync(directory);
    } catch (IOException e) {
      throw fullOr(e, 1);
    }
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> directory.relativize(entry).toString()).sorted().toList();
    } catch (IOException e) {
      throw fullOr(e, 0);
    }
  }

  /// [Files#exists] would take an I/O error for a missing file.
  @Override
  public boolean contains(String name) throws IOException {
    try {
      var _ =
          Files.readAttributes(
              directory.resolve(name), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return true;
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    try {
      return opened(
          name,
          FileChannel.open(
              directory.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE));
    } catch (IOException e) {
      throw fullOr(e, 0);
    }
  }

  private OpenFile opened(String name, FileChannel channel) throws IOException {
    boolean isManifest = name.startsWith(ManifestFile.NAME);
    if (isManifest) {
      manifests.add(channel);
      try {
        lock(directory, channel);
      } catch (OverlappingFileLockException _) {
        // This disk has locked it already.
      }
    }
    return new OpenFile(directory.resolve(name), channel, isManifest);
  }

  private Content use(Path path) {
    descriptors.incrementAndGet();
    synchronized (open) {
      Content content = open.computeIfAbsent(path, _ -> new Content());
      content.users++;
      return content;
    }
  }

  /// Returns whether the file is deleted and nobody else has it open. A file that was deleted while
  /// empty does not count: it is temporary, and freeing it in steps would sync it.
  private boolean endUse(Content content) {
    descriptors.decrementAndGet();
    synchronized (open) {
      content.users--;
      if (content.users == 0) {
        open.values().remove(content);
        unfreed -= content.unfreed;
        unfreedFiles -= content.isDeleted ? 1 : 0;
      }
      return content.users == 0 && content.unfreed > 0;
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    try {
      return opened(
          name,
          FileChannel.open(
              directory.resolve(name),
              Set.of(
                  StandardOpenOption.CREATE,
                  StandardOpenOption.TRUNCATE_EXISTING,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE),
              OwnerOnlyPermissions.fileIn(directory)));
    } catch (IOException e) {
      throw fullOr(e, 1);
    }
  }

  /// Deletes the name first and then frees the space in steps. On file systems that report each
  /// freed block to the device (`discard`), all writes wait for that. If the file is open, the last
  /// one to close it frees the space.
  @Override
  public void delete(String name) throws IOException {
    Path path = directory.resolve(name);
    try {
      long size = Files.size(path);
      if (size <= FREED_AT_ONCE) {
        Files.delete(path);
        deleted(path, size);
      } else {
        try (DiskFile _ = open(name)) {
          Files.delete(path);
          deleted(path, size);
          DurableFiles.sync(directory);
        }
      }
    } catch (IOException e) {
      throw fullOr(e, 1);
    }
  }

  private void deleted(Path path, long size) {
    synchronized (open) {
      Content content = open.remove(path);
      if (content != null) {
        content.unfreed = size;
        content.isDeleted = true;
        unfreed += size;
        unfreedFiles++;
      }
    }
  }

  @Override
  public int tag() {
    return tag;
  }

  @Override
  public long unfreed() {
    synchronized (open) {
      return unfreed;
    }
  }

  @Override
  public int unfreedFiles() {
    synchronized (open) {
      return unfreedFiles;
    }
  }

  /// The number of file descriptors that the open files take, deleted ones included. Never blocks.
  public int descriptors() {
    return descriptors.get();
  }

  private static void freeInSteps(FileChannel file) throws IOException {
    for (long size = file.size(); size > FREED_AT_ONCE; size -= FREED_AT_ONCE) {
      file.truncate(size - FREED_AT_ONCE);
      file.force(false);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      Path source = directory.resolve(from);
      Path target = directory.resolve(to);
      Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
      renamed(source, target);
    } catch (IOException e) {
      throw fullOr(e, 1);
    }
  }

  private void renamed(Path from, Path to) {
    synchronized (open) {
      deleted(to, 0); // only small files are replaced
      Optional.ofNullable(open.remove(from)).ifPresent(content -> open.put(to, content));
    }
  }

  @Override
  public void sync() throws IOException {
    try {
      if (synced) {
        syncEntries();
      }
    } catch (IOException e) {
      throw fullOr(e, 1);
    }
  }

  /// Opens the directory again if possible: the JDK closes a channel whose thread is interrupted.
  private void syncEntries() throws IOException {
    try {
      DurableFiles.sync(directory);
    } catch (IOException e) {
      if (!meansTooManyFiles(e)) {
        throw e;
      }
      entries.force(true);
    }
  }

  /// Includes space that is reserved for other users.
  @Override
  public long free() {
    try {
      return Files.getFileStore(directory).getUnallocatedSpace();
    } catch (IOException _) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public long usable() {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException _) {
      return Long.MAX_VALUE;
    }
  }

  /// The name of the file system if it is a copy-on-write one. There, overwriting a file needs free
  /// space although the file does not grow.
  public Optional<String> copyingFileSystem() {
    try {
      return Optional.of(Files.getFileStore(directory).type()).filter(COPYING::contains);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  @Override
  public String path(String name) {
    return directory.resolve(name).toString();
  }

  @Override
  public void close() throws IOException {
    if (lock.isOpen()) {
      for (FileChannel manifest : manifests) {
        manifest.close();
      }
      lock.close();
      entries.close();
      IN_USE.remove(realDirectory);
    }
  }

  private static boolean meansTooManyFiles(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("Too many open files");
  }

  private IOException fullOr(IOException failure, long needed) {
    if (meansTooManyFiles(failure)) {
      return new DiskFullException(
          "this process cannot open another file: %s; raise its limit of open files (ulimit -n, LimitNOFILE)"
              .formatted(failure.getMessage()),
          failure);
    }
    return meansFull(failure, needed)
        ? new DiskFullException(
            "the disk of %s is full: %s".formatted(directory, failure.getMessage()), failure)
        : failure;
  }

  /// The JDK has no exception type for a full disk, and the message is the operating system's. If
  /// the message is in another language, the free space decides.
  private boolean meansFull(IOException failure, long needed) {
    String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    if (text.contains("no space left") || text.contains("quota")) {
      return true;
    }
    boolean mayBe =
        failure.getClass() == IOException.class || failure.getClass() == FileSystemException.class;
    try {
      return mayBe
          && !text.contains("input/output error")
          && Files.getFileStore(directory).getUsableSpace() < needed;
    } catch (IOException _) {
      return false;
    }
  }

  private final class OpenFile implements DiskFile {
    private final Path path;
    private final FileChannel channel;
    private final boolean staysOpen;
    private final Content content;
    private final AtomicBoolean closed = new AtomicBoolean();

    OpenFile(Path path, FileChannel channel, boolean staysOpen) {
      this.path = path;
      this.channel = channel;
      this.staysOpen = staysOpen;
      this.content = use(path);
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      long at = offset;
      while (source.hasRemaining()) {
        try {
          at += channel.write(source, at);
        } catch (IOException e) {
          throw fullOr(e, source.remaining());
        }
      }
    }

    @Override
    public void read(ByteBuffer target, long offset) throws IOException {
      long at = offset;
      while (target.hasRemaining()) {
        int read = readSome(target, at);
        if (read < 0) {
          return;
        }
        at += read;
      }
    }

    private int readSome(ByteBuffer target, long at) throws IOException {
      try {
        return channel.read(target, at);
      } catch (ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        throw new UnreadableException("%s at byte %d: %s".formatted(path, at, e.getMessage()), e);
      }
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void sync() throws IOException {
      try {
        if (synced) {
          channel.force(false);
        }
      } catch (IOException e) {
        throw fullOr(e, 1);
      }
    }

    /// Some file systems write the remaining data only now, and may find no room for it.
    @Override
    public void close() throws IOException {
      if (staysOpen || closed.getAndSet(true)) {
        return;
      }
      boolean isFree = endUse(content);
      try (channel) {
        if (isFree && channel.isOpen()) {
          freeInSteps(channel);
        }
      } catch (IOException e) {
        throw fullOr(e, 1);
      }
    }
  }
}
