package io.quorate.runtime.rebuild;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.snapshot.PartSender;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The states in the snapshots of a damaged disk. They may have the last copy of a value that the
/// other members miss. So a node answers their questions from here while it rebuilds its disk.
///
/// Only from the newest snapshot of each group: an older one may have a value that all members have
/// given up since then, and have executed commands without.
///
/// When another member's snapshot was received, that has an answer, too: the node will start with
/// it, and the other members may have lost a value since they have sent it.
///
/// Used in the background, except for [#received] and [#listNewest]. One state at a time is in
/// memory.
final class StoredStates {
  private static final Logger LOG = LoggerFactory.getLogger(StoredStates.class);

  private record Loaded(Snapshot snapshot, StateMachine<?> state) {}

  /// What is here of a part; empty if nothing is.
  ///
  /// @param mayFollow whether this node may get the part when it has started
  record Found(Bytes part, boolean mayFollow) {}

  private final SnapshotStore store;
  private final LongFunction<Optional<StateMachine<?>>> stateMachines;

  /// The newest ones when the rebuild began, by group.
  private final Map<Long, Snapshot> newest;

  /// Those that were received since, by group.
  private final Map<Long, Snapshot> received = new ConcurrentHashMap<>();

  private Optional<Loaded> last = Optional.empty();

  /// @param stateMachines makes an empty state machine for a group
  StoredStates(SnapshotStore store, LongFunction<Optional<StateMachine<?>>> stateMachines) {
    this.store = store;
    this.stateMachines = stateMachines;
    this.newest = listNewest();
  }

  /// The newest snapshot of each group on the disk.
  Map<Long, Snapshot> listNewest() {
    Map<Long, Snapshot> byGroup = new HashMap<>();
    try {
      for (Snapshot snapshot : store.list()) {
        byGroup.merge(
            snapshot.group(), snapshot, (one, other) -> one.index() > other.index() ? one : other);
      }
    } catch (IOException e) {
      LOG.warn("the snapshots cannot help other members: {}", e.getMessage());
    }
    return byGroup;
  }

  /// A snapshot of another member is complete. May be called by any thread.
  void received(Snapshot snapshot) {
    received.put(snapshot.group(), snapshot);
  }

  /// The node will start: the snapshots that were received take the place of all others of their
  /// groups.
  ///
  /// @return whether there was room for that
  boolean replaceOthers() throws IOException {
    boolean areNewest = true;
    for (Snapshot snapshot : received.values()) {
      areNewest &= store.keepOnly(snapshot.group(), snapshot.index());
    }
    return areNewest;
  }

  /// Reads a part of a state, see [StateMachine#part].
  synchronized Found part(long group, Bytes question) {
    Optional<Bytes> part =
        Optional.ofNullable(newest.get(group))
            .flatMap(snapshot -> part(snapshot, question))
            .filter(found -> !found.isEmpty());
    Optional<Snapshot> next = Optional.ofNullable(received.get(group));
    if (part.isEmpty()) {
      part = next.flatMap(snapshot -> part(snapshot, question));
    }
    return new Found(part.orElse(Bytes.EMPTY), part.isEmpty() && next.isPresent());
  }

  /// Returns nothing if the part is damaged, too, or later than the snapshot.
  private Optional<Bytes> part(Snapshot snapshot, Bytes question) {
    try {
      Optional<StateMachine<?>> state = state(snapshot);
      return state.isPresent() ? PartSender.reader(state.get(), question).call() : Optional.empty();
    } catch (Exception e) {
      LOG.warn("{} cannot help other members: {}", store.path(snapshot), e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<StateMachine<?>> state(Snapshot snapshot) throws IOException {
    if (last.filter(loaded -> loaded.snapshot.equals(snapshot)).isEmpty()) {
      last = Optional.empty(); // frees its memory
      store.verify(snapshot);
      Optional<StateMachine<?>> empty = stateMachines.apply(snapshot.group());
      if (empty.isPresent()) {
        load(snapshot, empty.get());
        last = Optional.of(new Loaded(snapshot, empty.get()));
      }
    }
    return last.map(Loaded::state);
  }

  private void load(Snapshot snapshot, StateMachine<?> state) throws IOException {
    state.useFiles(new ReadOnly());
    try (InputStream content = store.content(snapshot)) {
      state.load(content, store.files(snapshot)).run();
    }
  }

  /// Nothing is repaired or replaced here.
  private static final class ReadOnly implements StateFiles {
    @Override
    public StateFile create() throws IOException {
      throw new IOException("this state is only read");
    }

    @Override
    public void release(StateFile file) {}

    @Override
    public <T> void background(Callable<T> work, Consumer<T> done) {}

    @Override
    public boolean damaged(StateFile file, IOException why) {
      return false;
    }

    @Override
    public void fetch(MissingParts parts) {}
  }
}
