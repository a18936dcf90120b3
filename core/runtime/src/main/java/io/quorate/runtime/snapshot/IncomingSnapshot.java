package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.recovery.SnapshotContent;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.UnfinishedSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The files of a snapshot that is being fetched. Used by one background thread at a time.
final class IncomingSnapshot {
  /// The result of appending blocks.
  sealed interface Appended {}

  record Incomplete(long storedBytes) implements Appended {}

  record DamagedBlock(long storedBytes) implements Appended {}

  record Complete(Snapshot snapshot, SnapshotMetadata metadata, Runnable install)
      implements Appended {}

  record Unusable(String reason) implements Appended {}

  private final SnapshotStore store;
  private final long group;
  private final SnapshotFetcher.Loader loader;
  private @Nullable UnfinishedSnapshot unfinished;

  IncomingSnapshot(SnapshotStore store, long group, SnapshotFetcher.Loader loader) {
    this.store = store;
    this.group = group;
    this.loader = loader;
  }

  Appended append(SnapshotBlock block) throws IOException {
    try {
      if (unfinished == null) {
        unfinished = store.receive(group, block.index());
      }
      return append(unfinished, block.content());
    } catch (DiskFullException e) {
      return new Unusable(String.valueOf(e.getMessage()));
    }
  }

  private Appended append(UnfinishedSnapshot file, Bytes blocks) throws IOException {
    try {
      if (!file.append(blocks.asBuffer())) {
        return new Incomplete(file.length());
      }
    } catch (DamagedSnapshotException _) {
      return new DamagedBlock(file.length());
    }
    return finish(file);
  }

  /// The file gets its final name only after the state is loaded: it may replace the snapshot from
  /// which the log continues.
  private Appended finish(UnfinishedSnapshot file) throws IOException {
    SnapshotMetadata metadata;
    Runnable install;
    try (InputStream content = store.content(file)) {
      metadata = SnapshotMetadata.decode(store.head(file));
      Optional<String> objection = loader.check(metadata.head());
      if (objection.isPresent()) {
        return new Unusable(objection.get());
      }
      install = loader.load(content, file.files());
    } catch (IOException | MalformedException e) {
      store.distrustFiles(group);
      return new Unusable("it cannot be read: " + e.getMessage());
    }
    Snapshot snapshot = file.finish();
    unfinished = null;
    if (SnapshotContent.needsCopy(snapshot, metadata.head())) {
      store.copy(snapshot);
    }
    return new Complete(snapshot, metadata, install);
  }

  /// Deletes the unfinished files.
  ///
  /// @param keepsStateFiles whether complete state files stay for the next fetch
  void discard(boolean keepsStateFiles) throws IOException {
    if (unfinished != null && keepsStateFiles) {
      unfinished.interrupt();
    } else if (unfinished != null) {
      unfinished.abandon();
    }
    unfinished = null;
  }
}
