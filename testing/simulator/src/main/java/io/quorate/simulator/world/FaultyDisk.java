package io.quorate.simulator.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.runtime.DiskSpace;
import io.quorate.wal.OpenedLog.TruncatedTail;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.memory.CrashOutcome;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.FaultPlan.Fault;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The disk of a machine, which can fail, fill up, be damaged or be replaced.
public final class FaultyDisk {
  private record ByteLocation(String file, int at) {}

  private static final Rule TORN_TAILS_ARE_ERASED = new Rule("TornTailsAreErased");

  private static final int AROUND_BYTES = 600;

  private final RandomGenerator random;

  /// The altered bytes of the log and of snapshots.
  private final Set<ByteLocation> damaged = new HashSet<>();

  /// The bytes of the log that were altered while a node ran, with what they are now.
  private final Map<ByteLocation, Byte> damagedRecords = new LinkedHashMap<>();

  /// The altered bytes of state files, with what they are now.
  private final Map<ByteLocation, Byte> damagedValues = new LinkedHashMap<>();

  private MemoryDisk content = new MemoryDisk();
  private long capacityBytes = Long.MAX_VALUE;
  private boolean full;
  private boolean failed;

  /// Whether a node could not read something. It may give up a part of its state then.
  private boolean wasUnreadable;

  FaultyDisk(RandomGenerator random) {
    this.random = random;
  }

  MemoryDisk content() {
    return content;
  }

  /// The number of syncs of files and of the directory so far.
  public int syncs() {
    return content.count(Operation.Kind.SYNC) + content.count(Operation.Kind.SYNC_DIRECTORY);
  }

  /// Whether a state file has nodes of keys. One that was deleted may have had some.
  boolean hasKeys(String file) {
    if (!content.list().contains(file)) {
      return true;
    }
    String text = new String(content.content(file), ISO_8859_1);
    return text.contains("QKE") || text.contains("YS\0\0"); // a byte of its magic may be altered
  }

  /// Whether an operation has failed since the process started, or may have failed for lack of
  /// space.
  boolean hasFailed() {
    return failed;
  }

  /// Whether any byte of the log or a snapshot was altered.
  boolean isDamaged() {
    return !damaged.isEmpty();
  }

  /// Whether a node may call its disk damaged.
  boolean mayLackState() {
    return isDamaged() || wasUnreadable;
  }

  /// Whether any byte of a state file is altered at present.
  public boolean hasDamagedValues() {
    damagedValues.entrySet().removeIf(each -> !isThere(each.getKey(), each.getValue()));
    return !damagedValues.isEmpty();
  }

  /// Whether a segment still has the damage of [#damageRecord].
  boolean hasDamagedRecords() {
    return damagedRecords.entrySet().stream()
        .anyMatch(each -> isThere(each.getKey(), each.getValue()));
  }

  /// The file may have been deleted, and the next process may have given its name to another one.
  private boolean isThere(ByteLocation place, byte altered) {
    if (!content.list().contains(place.file)) {
      return false;
    }
    byte[] bytes = content.content(place.file);
    return place.at < bytes.length && bytes[place.at] == altered;
  }

  /// The groups whose state the node has given up, because it could not read it. Another state
  /// takes the place of that one when its snapshot has its name. The process may be killed before
  /// it has deleted the reason.
  List<Long> givenUp() {
    List<String> names = content.list();
    return names.stream()
        .filter(FaultyDisk::isReasonToGiveUp)
        .filter(reason -> names.stream().noneMatch(name -> isSnapshotAfter(reason, name)))
        .map(name -> Long.parseUnsignedLong(name.substring(0, name.indexOf('-')), 16))
        .distinct()
        .toList();
  }

  private static boolean isReasonToGiveUp(String file) {
    return file.endsWith(".given-up");
  }

  /// Whether a snapshot of the same group is later than the state that was given up. The names
  /// begin with the group and the index.
  private static boolean isSnapshotAfter(String reason, String name) {
    int index = reason.indexOf('-') + 1;
    return name.endsWith(".snapshot")
        && name.startsWith(reason.substring(0, index))
        && name.substring(index, name.indexOf('.'))
                .compareTo(reason.substring(index, reason.indexOf('.')))
            > 0;
  }

  /// The node has fetched everything that its disk lacked.
  void rebuilt() {
    wasUnreadable = hasDamagedValues();
  }

  /// @param lacksState whether a process has reported that the disk lacks something
  void processStarts(boolean lacksState) {
    failed = full;
    wasUnreadable = lacksState || hasDamagedValues();
  }

  /// Requires zeros where a start has cut the log. The remains of a batch could otherwise appear
  /// behind later ones.
  void requireErased(TruncatedTail cut) {
    byte[] bytes = content.content(cut.file().substring(cut.file().lastIndexOf('/') + 1));
    for (long at = cut.offset(); at < cut.offset() + cut.bytes(); at++) {
      TORN_TAILS_ARE_ERASED.require(bytes[(int) at] == 0, "byte %d is left: %s", at, cut);
    }
  }

  /// The process has ended. What it has written stays.
  void restart() {
    content.restart();
  }

  /// Any part of the data that was not synced is lost.
  void losePower() {
    content = content.afterCrash(CrashOutcome.random(random));
  }

  /// Fails the next sync, after which a node must exit.
  public void failNextSync() {
    failNext(Operation.Kind.SYNC, () -> false);
  }

  /// @param failsAgain whether the second operation of this kind fails, too; called at that time
  void failNext(Operation.Kind kind, BooleanSupplier failsAgain) {
    int[] seen = {0};
    content.plan(operation -> {
      int attempt = operation.kind() == kind ? ++seen[0] : 0;
      boolean fails = attempt == 1 || (attempt == 2 && failsAgain.getAsBoolean());
      failed |= fails;
      wasUnreadable |= fails && kind == Operation.Kind.READ;
      return fails ? Fault.FAILURE : Fault.NONE;
    });
  }

  /// Fails one sync of the log's manifest, after so many have succeeded.
  void failSyncOfManifest(int successes) {
    int[] seen = {0};
    content.plan(operation -> {
      boolean fails =
          operation.kind() == Operation.Kind.SYNC
              && operation.file().contains("manifest")
              && seen[0]++ == successes;
      failed |= fails;
      return fails ? Fault.FAILURE : Fault.NONE;
    });
  }

  /// Leaves no space for further files.
  public void fill() {
    failed = true;
    full = true;
    content.limit(content.used());
  }

  boolean isFull() {
    return full;
  }

  public void free() {
    full = false;
    content.limit(capacityBytes);
  }

  /// Gives the disk a size. Until then it is infinite, and its node knows no size.
  public void resize(long bytes) {
    capacityBytes = bytes;
    free();
  }

  public long usedBytes() {
    return content.used();
  }

  public DiskSpace space() {
    return capacityBytes == Long.MAX_VALUE
        ? DiskSpace.UNKNOWN
        : new DiskSpace(capacityBytes, content.free());
  }

  void heal() {
    free();
    content.plan(FaultPlan.NONE);
  }

  void replace(MemoryDisk other) {
    content = other;
    capacityBytes = Long.MAX_VALUE;
    damaged.clear();
    damagedRecords.clear();
    damagedValues.clear();
  }

  /// Alters a random byte of a state file, and returns which. A process may run.
  Optional<String> damageValue() {
    return alter(true);
  }

  /// Alters a random byte of a state file if the text around it, more than a small page, satisfies
  /// a condition.
  Optional<String> damageValue(Predicate<String> around) {
    List<String> files =
        content.list().stream()
            .filter(file -> ProcessDisk.isStateFile(file) && !isReasonToGiveUp(file))
            .toList();
    return files.isEmpty()
        ? Optional.empty()
        : undamagedByte(files.get(random.nextInt(files.size())))
            .filter(place -> around.test(textAround(place)))
            .map(this::damage);
  }

  private String textAround(ByteLocation place) {
    byte[] bytes = content.content(place.file);
    int from = Math.max(0, place.at - AROUND_BYTES);
    int to = Math.min(bytes.length, place.at + AROUND_BYTES);
    return new String(bytes, from, to - from, ISO_8859_1);
  }

  /// Alters a byte of this text wherever a state file has it.
  ///
  /// @return what makes these bytes readable again, as far as their files still exist
  public Runnable damageText(String text) {
    Map<ByteLocation, Byte> before = new LinkedHashMap<>();
    for (String file : content.list()) {
      byte[] bytes = ProcessDisk.isStateFile(file) ? content.content(file) : new byte[0];
      int at = new String(bytes, ISO_8859_1).indexOf(text);
      if (at >= 0) {
        before.put(new ByteLocation(file, at), bytes[at]);
      }
    }
    before.keySet().forEach(this::damage);
    return () ->
        before.forEach((place, intact) -> {
          Byte altered = damagedValues.remove(place);
          if (altered != null && isThere(place, altered)) {
            put(place, intact);
          }
        });
  }

  /// Alters each page of keys, in both halves of their files.
  void destroyKeys() {
    for (String file : content.list()) {
      if (ProcessDisk.isStateFile(file) && hasKeys(file)) {
        for (int at = 0; at < content.content(file).length; at += 40) {
          damage(new ByteLocation(file, at + 9 < content.content(file).length ? at + 9 : at));
        }
      }
    }
  }

  /// Alters a random byte of the log or a snapshot, and returns which.
  ///
  /// Bytes that are zero stay so, and no byte becomes zero: sectors of zeros mean that nothing was
  /// written there, which a log cannot distinguish from a loss. No byte is altered twice, because
  /// that could undo the damage. The file is chosen first, since most bytes belong to the log.
  Optional<String> damage() {
    return alter(false);
  }

  /// Alters a byte in one of these records of the log, unless its segment is deleted. A process may
  /// run.
  Optional<String> damageRecord(List<RecordLocation> records) {
    RecordLocation record = records.get(random.nextInt(records.size()));
    String file = "%016x.wal".formatted(record.segment());
    if (!content.list().contains(file)) {
      return Optional.empty();
    }
    Optional<ByteLocation> chosen =
        undamagedByte(file, record.offset(), record.offset() + record.length());
    Optional<String> what = chosen.map(this::damage);
    chosen.ifPresent(place -> damagedRecords.put(place, content.content(file)[place.at]));
    return what;
  }

  /// Alters a byte in each snapshot of a group, and in its copy.
  void damageSnapshots(ReplicatedGroup group) {
    String prefix = "%016x-".formatted(group.number());
    damageFiles(file -> file.startsWith(prefix) && file.contains(".snapshot"));
  }

  /// Alters a byte in each file with such a name.
  void damageFiles(Predicate<String> names) {
    content.list().stream()
        .filter(names)
        .forEach(file -> undamagedByte(file).ifPresent(this::damage));
  }

  private Optional<String> alter(boolean values) {
    List<String> files = new ArrayList<>(content.list());
    files.removeIf(file -> ProcessDisk.isStateFile(file) != values || isReasonToGiveUp(file));
    if (values
        && hasDamagedValues()
        && damagedValues.keySet().stream().anyMatch(it -> hasKeys(it.file))) {
      files.removeIf(this::hasKeys); // one half of each stays intact
    }
    while (!files.isEmpty()) {
      Optional<ByteLocation> chosen = undamagedByte(files.remove(random.nextInt(files.size())));
      if (chosen.isPresent()) {
        return chosen.map(this::damage);
      }
    }
    return Optional.empty();
  }

  private Optional<ByteLocation> undamagedByte(String file) {
    return undamagedByte(file, 0, Integer.MAX_VALUE);
  }

  private Optional<ByteLocation> undamagedByte(String file, int from, int to) {
    Optional<ByteLocation> chosen = Optional.empty();
    byte[] bytes = content.content(file);
    int seen = 0;
    for (int at = from; at < Math.min(to, bytes.length); at++) {
      if (bytes[at] != 0 && !isDamaged(new ByteLocation(file, at)) && random.nextInt(++seen) == 0) {
        chosen = Optional.of(new ByteLocation(file, at));
      }
    }
    return chosen;
  }

  private boolean isDamaged(ByteLocation place) {
    return damaged.contains(place) || damagedValues.containsKey(place);
  }

  private String damage(ByteLocation place) {
    byte before = content.content(place.file)[place.at];
    byte flipped = (byte) (before ^ (1 << random.nextInt(8)));
    byte after = flipped == 0 ? (byte) 0xff : flipped;
    put(place, after);
    if (ProcessDisk.isStateFile(place.file)) {
      damagedValues.put(place, after);
      wasUnreadable = true;
    } else {
      damaged.add(place);
    }
    return "byte %s of %s is damaged".formatted(place.at, place.file);
  }

  private void put(ByteLocation place, byte value) {
    byte[] bytes = content.content(place.file);
    bytes[place.at] = value;
    content.put(place.file, bytes);
  }
}
