package io.quorate.wal.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.wal.Disk;
import io.quorate.wal.DiskFile;
import io.quorate.wal.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The states of groups that were [given up][SnapshotStore#giveUp]. A file for each has the reason.
/// Its name has the group, and the index of the newest snapshot that does not count any more.
final class GivenUpStates {
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.given-up");

  private static final int TEXT_BYTES_MAX = 1000;

  /// A state that was given up.
  ///
  /// @param index of its newest snapshot
  /// @param why completes the sentence "its state was given up ..."
  /// @param isNew whether that has happened since the store was opened
  record State(long index, String why, boolean isNew) {}

  private final Disk disk;
  private final Map<Long, State> states = new ConcurrentHashMap<>();

  GivenUpStates(Disk disk) {
    this.disk = disk;
  }

  /// Reads a file that was found, if it is one of these.
  void found(String name) throws IOException {
    Matcher matcher = NAME.matcher(name);
    if (matcher.matches()) {
      State state = new State(SnapshotStore.parse(matcher.group(2)), read(name), false);
      states.merge(
          SnapshotStore.parse(matcher.group(1)), state, (a, b) -> a.index > b.index ? a : b);
    }
  }

  private String read(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      return text(BlockFiles.read(file, disk.path(name), 0, TEXT_BYTES_MAX));
    } catch (DamagedSnapshotException _) {
      return "for an unreadable reason";
    }
  }

  /// The text at the beginning of a file.
  static String text(ByteBuffer file) {
    return Bytes.copyOf(file.duplicate(), Math.min(file.remaining(), TEXT_BYTES_MAX)).toUtf8();
  }

  boolean contains(long group) {
    return states.containsKey(group);
  }

  Optional<State> of(long group) {
    return Optional.ofNullable(states.get(group));
  }

  /// For each state, a snapshot of length 0 that stands for the newest one.
  List<Snapshot> snapshots() {
    return states.entrySet().stream()
        .map(state -> new Snapshot(state.getKey(), state.getValue().index, 0))
        .toList();
  }

  /// The state of a group is being given up. Its newest snapshot is not known yet.
  void begin(long group, String why) {
    states.merge(group, new State(1, why, true), (before, _) -> new State(before.index, why, true));
  }

  /// Makes it durable that no snapshot up to this index counts.
  void add(long group, long index, String why) throws IOException {
    states.put(group, new State(index, why, true));
    try (DiskFile file = disk.create(name(group, index))) {
      file.write(Bytes.utf8(why).asBuffer(), 0);
      file.sync();
    }
    disk.sync();
  }

  private static String name(long group, long index) {
    return "%016x-%016x.given-up".formatted(group, index);
  }

  /// Nothing is left of this state, or another one has taken its place. It has several files if
  /// snapshots were finished after it was given up.
  void remove(long group, State state) throws IOException {
    if (!state.equals(states.get(group))) {
      return; // it went with the snapshot of that state
    }
    try {
      for (String name : disk.list()) { // the one that counts comes last
        Matcher matcher = NAME.matcher(name);
        if (matcher.matches()
            && SnapshotStore.parse(matcher.group(1)) == group
            && SnapshotStore.parse(matcher.group(2)) <= state.index) {
          SnapshotStore.deleteIfPresent(disk, name);
          disk.sync();
        }
      }
      states.remove(group, state);
    } catch (DiskFullException _) {
      // The next start may fetch the state again.
    }
  }
}
