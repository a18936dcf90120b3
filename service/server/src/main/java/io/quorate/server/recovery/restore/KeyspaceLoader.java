package io.quorate.server.recovery.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.backup.Backup;
import io.quorate.backup.EtcdUsers;
import io.quorate.kv.Command;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.state.HistoryLoader;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.LeaseHold;
import io.quorate.kv.tree.Tree;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.service.backup.BackupUsers;
import io.quorate.store.KvStateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Loads the keys of a backup into a keyspace.
///
/// @param keyspace its name
/// @param kind of the keyspace, which the keys must fit
/// @param addedRevisions see [Restore]
/// @param holdsLeases whether to add a [LeaseHold]
/// @param isImport whether the backup is the final state of ZooKeeper, whose sessions continue
/// @param observer follows the progress
/// @param checksum gets everything that is loaded
record KeyspaceLoader(
    Backup backup,
    String keyspace,
    KeyspaceEntry.Kind kind,
    long addedRevisions,
    boolean holdsLeases,
    boolean isImport,
    Restore.Observer observer,
    CRC32C checksum) {

  /// @param users those of the backup, and of the later changes
  record Loaded(EtcdUsers users, int missingLeases) {}

  /// Adds users and roles to the checksum.
  EtcdUsers users() throws IOException {
    EtcdUsers users = backup.users();
    users.users().forEach(user -> checksum.update(user.toByteArray()));
    users.roles().forEach(role -> checksum.update(role.toByteArray()));
    add("%d %b".formatted(users.revision(), users.areEnabled()));
    return users;
  }

  /// @param later changes that the backup does not have yet
  Loaded load(KvStateMachine keys, EtcdUsers users, Optional<LaterChanges> later)
      throws IOException {
    Loaded[] loaded = new Loaded[1];
    keys.load(loader -> {
      addHistory(loader);
      if (later.isEmpty()) {
        long revision = backup.revision() + addedRevisions;
        KvStore store =
            loader.finish(revision, addedRevisions > 0 ? revision : backup.compactRevision());
        if (holdsLeases && store.hasLeases()) {
          hold(store);
        }
        loaded[0] = new Loaded(users, loader.missingLeases());
        return store;
      }
      KvStore store = loader.finish(backup.revision(), backup.compactRevision());
      AuthState before = BackupUsers.restore(users, keyspace, 0);
      AuthState after = later.get().addTo(store, before, checksum);
      if (addedRevisions > 0) {
        store.skipRevisions(addedRevisions);
      }
      loaded[0] = new Loaded(BackupUsers.of(after, keyspace), loader.missingLeases());
      return store;
    });
    return loaded[0];
  }

  private void addHistory(HistoryLoader loader) throws IOException, MalformedSnapshotException {
    for (Lease lease : backup.leases()) {
      loader.addLease(lease.id(), lease.ttl());
      add(lease.toString());
    }
    long[] bytes = new long[1];
    List<KeyValue> markers = new ArrayList<>();
    backup.changes((change, sub) -> {
      requireRightKeyspace(change);
      try {
        if (addedRevisions > 0 && change.key().equals(Tree.MARKER)) {
          markers.add(change);
        } else {
          loader.add(new HistoryEntry(change, sub));
        }
      } catch (MalformedSnapshotException e) {
        throw new IOException("the backup is damaged: " + e.getMessage(), e);
      }
      add(change, sub);
      bytes[0] += change.key().length() + change.value().length();
      observer.restored(bytes[0]);
    });
    for (KeyValue saved : markers) {
      long last = backup.revision();
      KeyValue marker =
          isImport
              ? Tree.markerAfterImport(last, last + addedRevisions)
              : Tree.markerAfterRestore(saved, last, last + addedRevisions);
      loader.add(new HistoryEntry(marker, 0));
      add(marker, 0);
      add("version " + marker.version());
    }
  }

  /// Comes last, because a later lease would end it.
  private void hold(KvStore store) {
    long id = LeaseHold.id(store.revision());
    var _ = store.apply(new Command.RevokeLease(id)); // in the backup of a cluster that was held
    var _ = store.apply(new Command.GrantLease(id, LeaseHold.SECONDS));
    add("hold");
  }

  /// Elsewhere, ZooKeeper's clients would not find their nodes, and others could not write.
  private void requireRightKeyspace(KeyValue change) throws IOException {
    if (change.key().equals(Tree.MARKER) && kind != KeyspaceEntry.Kind.ZNODES) {
      throw new IOException(
          "%s has znodes: restore it with --keyspace %s=%s"
              .formatted(backup.path(), KeyspaceEntry.OF_TREES, backup.path()));
    }
  }

  /// @param bytes what the keys take of a quota
  record Content(boolean hasZnodes, long bytes) {}

  /// Adds the keys to the checksum, without loading them.
  Content sumUp() throws IOException {
    boolean[] hasZnodes = new boolean[1];
    long[] bytes = new long[1];
    backup.changes((change, sub) -> {
      add(change, sub);
      hasZnodes[0] |= change.key().equals(Tree.MARKER);
      bytes[0] += change.footprint();
    });
    return new Content(hasZnodes[0], bytes[0]);
  }

  private void add(KeyValue change, int sub) {
    checksum.update(change.key().asBuffer());
    checksum.update(change.value().asBuffer());
    add(change.modRevision() + ":" + sub);
  }

  private void add(String text) {
    checksum.update(text.getBytes(UTF_8));
  }
}
