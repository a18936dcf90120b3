package io.quorate.server.service.backup;

import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.SnapshotRequest;
import io.quorate.api.etcd.SnapshotResponse;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.CallScope;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.StreamCall;
import io.quorate.server.call.auth.Access.General;
import io.quorate.server.keyspace.Keyspace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  @SuppressWarnings("exports") // only the server uses it
  public ApiMethod<SnapshotRequest, SnapshotResponse> method() {
    return new ApiMethod<>(
        MaintenanceGrpc.getSnapshotMethod(),
        Reach.KEYSPACE,
        (_, _) -> General.TENANT,
        (_, _) -> Effect.INSPECT.work(),
        _ -> Repeat.ALWAYS,
        new Audit.Download<>(),
        List.of("maintenance/snapshot"),
        Handler.with(
            Handler.streamAtReplica(this::begin),
            Trait.AT_LEARNERS,
            Trait.FIXED_STATE,
            Trait.LOCAL_LOGIN));
  }

  private Requests<SnapshotRequest> begin(StreamCall<SnapshotRequest, SnapshotResponse> client) {
    String name = client.keyspace();
    CallScope scope = client.scope();
    Function<Optional<Keyspace>, Requests<SnapshotRequest>> call =
        keyspace ->
            new BackupCall(
                name, keyspace, selector.clusterHeader(name), backup, client, stallTimeout, scope);
    return ClusterSelection.parse(name).isPresent()
        ? call.apply(Optional.empty())
        : selector.stream(client, keyspace -> call.apply(Optional.of(keyspace)));
  }
}
