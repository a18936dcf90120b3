package io.quorate.wal.memory;

import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.UnreadableException;
import io.quorate.wal.memory.FaultPlan.Fault;
import io.quorate.wal.memory.Operation.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A disk in memory that simulates crashes and failures. It loses whatever the contract of [Disk]
/// allows it to lose.
///
/// - Content is durable once its file was synced, an entry of the directory once the directory was.
///   [#afterCrash] keeps, as a [CrashOutcome] decides, any of the versions that each 512-byte
///   sector had since then, any of the lengths of each file, and any subset of the directory's
///   operations.
/// - A killed process loses nothing: the next one continues with the same disk ([#restart]), whose
///   unsynced changes the kernel would still hold, unless a sync has failed ([#dropCleanPages]).
/// - A [FaultPlan] makes operations fail or turns the power off; [#limit] bounds the space.
/// - All operations except reads are recorded ([#operations]), so that a test can cut the power at
///   each of them.
/// - [#content] and [#put] read and change files directly, without faults and syncs.
///
/// Safe for use by several threads.
public final class MemoryDisk implements Disk {
  private final SortedMap<String, MemoryFile> entries = new TreeMap<>();
  private final SortedMap<String, MemoryFile> durableEntries = new TreeMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private final List<OpenFile> open = new ArrayList<>();
  private FaultPlan plan = FaultPlan.NONE;
  private long limit = Long.MAX_VALUE;
  private boolean powered = true;

  /// An operation of the directory that no sync has made durable yet.
  private record Change(String what, Consumer<Map<String, MemoryFile>> effect) {}

  /// An empty disk.
  public MemoryDisk() {}

  // ---- what a test does with it

  /// Decides from now on what goes wrong.
  public synchronized void plan(FaultPlan next) {
    plan = next;
  }

  /// Bounds the bytes of all files together.
  public synchronized void limit(long bytes) {
    limit = bytes;
  }

  /// The bytes of all files together.
  public synchronized long used() {
    return entries.values().stream().mapToLong(MemoryFile::length).sum();
  }

  /// The bytes that may be added. Most disks have no limit, so they need not look at all files.
  private long room() {
    return limit == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, limit - used());
  }

  /// All operations so far except reads, including failed ones.
  public synchronized List<Operation> operations() {
    return List.copyOf(operations);
  }

  /// How many operations of this kind there were.
  public synchronized int count(Kind kind) {
    return (int) operations.stream().filter(operation -> operation.kind() == kind).count();
  }

  /// The files that are open, by their names.
  public synchronized List<String> open() {
    return open.stream().map(handle -> handle.file.name()).toList();
  }

  /// Simulates the end of the process: closes all open files and ends the fault plan.
  public synchronized void restart() {
    open.clear();
    plan = FaultPlan.NONE;
    powered = true;
  }

  /// Simulates that the kernel drops clean pages. Changes that a failed sync has given up are lost
  /// unless they reached the disk.
  public synchronized void dropCleanPages(CrashOutcome fate) {
    entries.values().forEach(file -> file.dropCleanPages(fate));
  }

  /// Returns the disk as it is after a power failure. This disk does not change, so that a test can
  /// derive several crashes from one state.
  public synchronized MemoryDisk afterCrash(CrashOutcome fate) {
    SortedMap<String, MemoryFile> left = new TreeMap<>(durableEntries);
    for (Change change : changes) {
      if (fate.choose(change.what, 2) == 1) {
        change.effect.accept(left);
      }
    }
    MemoryDisk after = new MemoryDisk();
    after.limit = limit;
    Map<MemoryFile, MemoryFile> survivors = new HashMap<>();
    left.forEach((name, file) -> {
      MemoryFile survivor = survivors.computeIfAbsent(file, key -> key.survivor(fate));
      survivor.rename(name);
      after.entries.put(name, survivor);
    });
    after.durableEntries.putAll(after.entries);
    return after;
  }

  /// A copy, all of it durable.
  public MemoryDisk copy() {
    return afterCrash(CrashOutcome.KEEP_ALL);
  }

  /// Whether the whole content of a file is durable.
  public synchronized boolean isSynced(String name) {
    MemoryFile file = entries.get(name);
    return file == null || file.isSynced();
  }

  /// The whole content of a file.
  public synchronized byte[] content(String name) {
    MemoryFile file = entries.get(name);
    if (file == null) {
      throw new IllegalArgumentException("no file " + name);
    }
    return file.content();
  }

  /// Replaces the whole content of a file, or makes it, at once and durably.
  public synchronized void put(String name, byte[] content) {
    MemoryFile file = entries.computeIfAbsent(name, MemoryFile::new);
    file.become(content);
    durableEntries.put(name, file);
  }

  /// Takes a file away, at once and durably.
  public synchronized void remove(String name) {
    entries.remove(name);
    durableEntries.remove(name);
  }

  // ---- what the log does with it

  @Override
  public synchronized List<String> list() {
    requirePower();
    return List.copyOf(entries.keySet());
  }

  @Override
  public synchronized DiskFile open(String name) throws IOException {
    requirePower();
    return new OpenFile(existing(name));
  }

  @Override
  public synchronized DiskFile create(String name) throws IOException {
    begin(new Operation(Kind.CREATE, name));
    if (room() == 0) {
      throw new DiskFullException("no space left for " + name);
    }
    MemoryFile file = new MemoryFile(name);
    change("creating " + name, directory -> directory.put(name, file));
    return new OpenFile(file);
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    begin(new Operation(Kind.DELETE, name));
    existing(name);
    change("deleting " + name, directory -> directory.remove(name));
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    begin(new Operation(Kind.RENAME, to));
    MemoryFile file = existing(from);
    change(
        "renaming %s to %s".formatted(from, to),
        directory -> {
          directory.remove(from);
          directory.put(to, file);
        });
    file.rename(to);
  }

  @Override
  public synchronized void sync() throws IOException {
    begin(new Operation(Kind.SYNC_DIRECTORY, ""));
    durableEntries.clear();
    durableEntries.putAll(entries);
    changes.clear();
  }

  @Override
  public synchronized long free() {
    return room();
  }

  @Override
  public String path(String name) {
    return "/disk/" + name;
  }

  /// Does nothing: the same disk may be used again.
  @Override
  public void close() {}

  private void change(String what, Consumer<Map<String, MemoryFile>> effect) {
    effect.accept(entries);
    changes.add(new Change(what, effect));
  }

  private MemoryFile existing(String name) throws IOException {
    MemoryFile file = entries.get(name);
    if (file == null) {
      throw new NoSuchFileException(path(name));
    }
    return file;
  }

  /// Writes an operation down and throws if it is to fail as a whole.
  private void begin(Operation operation) throws IOException {
    Fault fault = faultOf(operation);
    if (fault != Fault.NONE) {
      throw failure(operation, fault);
    }
  }

  private Fault faultOf(Operation operation) {
    requirePower();
    Fault fault = plan.next(operation);
    if (fault == Fault.POWER_LOSS) {
      powered = false;
      throw new PowerLoss("the power went off before " + operation);
    }
    if (operation.kind() != Kind.READ) {
      operations.add(operation);
    }
    return fault;
  }

  private void requirePower() {
    if (!powered) {
      throw new PowerLoss("the power is off");
    }
  }

  private static IOException failure(Operation operation, Fault fault) {
    if (fault == Fault.NO_SPACE) {
      return new DiskFullException("no space left for " + operation);
    }
    String message = "input/output error: " + operation;
    return operation.kind() == Kind.READ
        ? new UnreadableException(message)
        : new IOException(message);
  }

  private final class OpenFile implements DiskFile {
    private final MemoryFile file;

    OpenFile(MemoryFile file) {
      this.file = file;
      open.add(this);
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      synchronized (MemoryDisk.this) {
        requireOpen();
        int length = source.remaining();
        Operation operation = new Operation(Kind.WRITE, file.name(), offset, length);
        Fault fault = faultOf(operation);
        boolean fails = fault != Fault.NONE;
        long growth = Math.max(0, offset + length - file.length());
        long missing = growth == 0 ? 0 : Math.clamp(growth - room(), 0, length);
        int written = (int) (fails ? length / 2 : length - missing);
        int end = source.limit();
        file.write(source.limit(source.position() + written), offset);
        source.limit(end);
        if (fails) {
          throw failure(operation, fault);
        }
        if (missing > 0) {
          throw new DiskFullException("no space left for " + operation);
        }
      }
    }

    @Override
    public void read(ByteBuffer target, long offset) throws IOException {
      synchronized (MemoryDisk.this) {
        requireOpen();
        begin(new Operation(Kind.READ, file.name(), offset, target.remaining()));
        file.read(target, offset);
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (MemoryDisk.this) {
        requireOpen();
        return file.length();
      }
    }

    @Override
    public void sync() throws IOException {
      synchronized (MemoryDisk.this) {
        requireOpen();
        Operation operation = new Operation(Kind.SYNC, file.name());
        Fault fault = faultOf(operation);
        if (fault != Fault.NONE) {
          file.failSync();
          throw failure(operation, fault);
        }
        file.sync();
      }
    }

    @Override
    public void close() {
      synchronized (MemoryDisk.this) {
        open.remove(this);
      }
    }

    private void requireOpen() throws IOException {
      requirePower();
      if (!open.contains(this)) {
        throw new IOException(path(file.name()) + " is closed");
      }
    }
  }
}
