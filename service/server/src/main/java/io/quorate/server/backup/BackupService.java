package io.quorate.server.backup;

import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.metadata.CallScope;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.StreamMethod.Answers;
import io.quorate.server.rpc.StreamMethod.Requests;
import java.time.Duration;
import java.util.function.Function;

/// etcd's `Maintenance.Snapshot`: sends a keyspace, with the users and members of the cluster, as a
/// file in etcd's format.
///
/// A [ClusterSelection] selects several keyspaces, each of which needs a leader.
///
/// Without a leader, the file of one keyspace has the state of this server, as in etcd. So there is
/// a backup even if the cluster has lost its majority.
public final class BackupService {
  private final KeyspaceSelector selector;
  private final KeyspaceBackup backup;
  private final Duration stallTimeout;

  /// @param stallTimeout how long a client may receive nothing
  public BackupService(KeyspaceSelector selector, KeyspaceBackup backup, Duration stallTimeout) {
    this.selector = selector;
    this.backup = backup;
    this.stallTimeout = stallTimeout;
  }

  public StreamMethod<SnapshotRequest, SnapshotResponse> method() {
    return new StreamMethod<>(MaintenanceGrpc.getSnapshotMethod(), this::begin, answer -> answer);
  }

  private Requests<SnapshotRequest> begin(Answers<SnapshotResponse> client) {
    String name = KeyspaceSelector.selected();
    CallScope scope = CallScope.current();
    Function<Keyspace, Requests<SnapshotRequest>> call =
        keyspace -> new BackupCall(name, keyspace, backup, client, stallTimeout, scope);
    return ClusterSelection.parse(name).isPresent()
        ? call.apply(selector.defaultKeyspace())
        : selector.stream(client, call);
  }
}
