package io.quorate.server.service.backup;

import io.quorate.kv.state.KvStore;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.service.backup.KeyspaceBackup.Client;
import org.jspecify.annotations.Nullable;

/// The keys that a backup reads for a client. They stay as they are until it is closed, unless they
/// take too much memory.
final class BackupRead implements AutoCloseable {
  private final Client client;
  private volatile @Nullable LongRead read;
  private volatile boolean isOver;

  BackupRead(Client client) {
    this.client = client;
  }

  /// Begins to read, in place of an earlier read. Called by a query.
  void begin(Keyspace keyspace, KvStore store) {
    end();
    read = keyspace.views().newRead(() -> isOver).begin(store);
  }

  /// @throws io.grpc.StatusRuntimeException if the backup is not wanted any more
  /// @throws io.quorate.server.base.rpc.ReadEndedException if there is no memory for it
  void requireWanted() {
    client.requireWanted();
    LongRead begun = read;
    if (begun != null) {
      begun.requireView();
    }
  }

  private void end() {
    LongRead begun = read;
    if (begun != null) {
      begun.end();
    }
  }

  @Override
  public void close() {
    isOver = true;
    end();
  }
}
