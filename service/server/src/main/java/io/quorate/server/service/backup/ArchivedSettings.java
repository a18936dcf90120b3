package io.quorate.server.service.backup;

import io.quorate.api.archive.ClusterSettings;
import io.quorate.api.auth.Role;
import io.quorate.backup.EtcdUsers;
import io.quorate.server.base.rpc.ResponseMapper;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import java.util.List;
import java.util.Map;

/// What the backup of a cluster has besides keys and leases, for an archiver.
public final class ArchivedSettings {
  private ArchivedSettings() {}

  /// Takes time in proportion to the keyspaces, users and permissions. Thread-safe.
  @SuppressWarnings("exports") // only this module uses it
  public static ClusterSettings of(ClusterState state) {
    AuthState auth = state.auth();
    List<KeyspaceEntry> entries = state.catalogue().entries();
    EtcdUsers users = BackupUsers.of(auth, entries.getFirst().name());
    ClusterSettings.Builder settings =
        ClusterSettings.newBuilder()
            .setAuthEnabled(users.areEnabled())
            .setAuthRevision(users.revision())
            .addAllUsers(users.users())
            .addAllRoles(users.roles())
            .setPlacement(
                ResponseMapper.bytes(SavedSettings.of(state.placementSettings(), entries).encode()))
            .setUsedRevisions(ResponseMapper.bytes(SavedRevisions.encode(state)));
    Map<String, List<Role>> roles = BackupUsers.rolesByKeyspace(auth);
    for (KeyspaceEntry entry : entries.subList(1, entries.size())) {
      settings
          .addKeyspacesBuilder()
          .setName(entry.name())
          .setEngine(entry.engine().word())
          .setQuotaBytes(entry.quota().number())
          .addAllRoles(roles.getOrDefault(entry.name(), List.of()));
    }
    return settings.build();
  }
}
