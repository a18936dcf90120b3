package io.quorate.archive.read;

import com.google.protobuf.ByteString;
import io.quorate.api.archive.ClusterSettings;
import io.quorate.api.auth.Role;
import io.quorate.archive.format.Timeline;
import io.quorate.archive.format.Versions;
import io.quorate.backup.EtcdBackupWriter;
import io.quorate.backup.EtcdUsers;
import io.quorate.backup.FurtherKeyspace;
import io.quorate.backup.Origin;
import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// Writes a [Selection] as an ordinary backup. A keyspace has the history since its base, and
/// counts as compacted before that. The same selection always gives the same file.
///
/// @param progress gets the number of bytes of each block that was read, from any thread
public record Extraction(Selection selection, LongConsumer progress) {
  /// For a lease that has ended between a revision and its point. It was about to end anyway.
  static final long ENDED_LEASE_SECONDS = 60;

  private static final String DEFAULT = "default";

  /// Writes one keyspace without users, and so reads nothing that grows with the other keyspaces
  /// except for the list of them.
  public void writeKeys(Path file) throws IOException {
    write(file, selection.timeline(), _ -> EtcdUsers.NONE);
  }

  /// Writes one keyspace with the users.
  public void writeKeyspace(Path file) throws IOException {
    ClusterSettings settings = settings();
    String name = selection.keyspaces().getFirst().entry().name();
    write(file, selection.timeline(), _ -> users(settings, rolesOf(settings, name)));
  }

  public void writeCluster(Path file) throws IOException {
    ClusterSettings settings = settings();
    try (PointCache cache =
        new PointCache(selection.timeline().archive().store(), folderOf(file))) {
      Timeline timeline = selection.timeline().readingFrom(cache);
      write(
          file,
          timeline,
          writer -> {
            addFurther(writer, new Replay(timeline, folderOf(file), progress), settings);
            writer.setSettings(Bytes.wrap(settings.getPlacement().toByteArray()));
            writer.setUsedRevisions(Bytes.wrap(settings.getUsedRevisions().toByteArray()));
            return users(settings, settings.getRolesList());
          });
    }
  }

  /// Adds what follows the keys of the first keyspace, and returns the users.
  private interface Rest {
    EtcdUsers addTo(EtcdBackupWriter writer) throws IOException;
  }

  private void write(Path file, Timeline timeline, Rest rest) throws IOException {
    Selection.State first = selection.keyspaces().getFirst();
    try (EtcdBackupWriter writer =
        EtcdBackupWriter.create(file, first.revision(), compactRevision(first))) {
      writer.setOrigin(
          Origin.of(first.entry().name(), selection.point().source().cluster())
              .withTimeline(timeline.id())
              .withEpoch(first.entry().epoch()));
      List<Lease> leases = addKeys(writer, new Replay(timeline, folderOf(file), progress), first);
      writer.finish(leases, rest.addTo(writer));
    }
  }

  private void addFurther(EtcdBackupWriter file, Replay replay, ClusterSettings settings)
      throws IOException {
    Map<String, ClusterSettings.KeyspaceSettings> byName = new HashMap<>();
    settings.getKeyspacesList().forEach(each -> byName.put(each.getName(), each));
    for (Selection.State state : selection.keyspaces().subList(1, selection.keyspaces().size())) {
      // The settings are read after the cut, so they lack a keyspace that was dropped meanwhile.
      ClusterSettings.KeyspaceSettings own = byName.getOrDefault(state.entry().name(), PLAIN);
      EtcdBackupWriter writer =
          file.further(
              new FurtherKeyspace(state.entry().name(), own.getEngine(), own.getQuotaBytes()),
              state.revision(),
              compactRevision(state));
      writer.finish(
          addKeys(writer, replay, state),
          new EtcdUsers(
              settings.getAuthEnabled(),
              settings.getAuthRevision(),
              List.of(),
              own.getRolesList()));
    }
  }

  private static final ClusterSettings.KeyspaceSettings PLAIN =
      ClusterSettings.KeyspaceSettings.newBuilder().setEngine("raft").setQuotaBytes(-1).build();

  private static Path folderOf(Path file) {
    return file.toAbsolutePath().resolveSibling("");
  }

  private static long compactRevision(Selection.State state) {
    return state.base().revision() > 1 ? state.base().revision() : -1;
  }

  /// Returns the leases.
  private List<Lease> addKeys(EtcdBackupWriter writer, Replay replay, Selection.State state)
      throws IOException {
    Map<Bytes, Long> leasedKeys = new HashMap<>();
    replay.read(
        state,
        new Versions.Visitor() {
          private long revision;
          private int sub;

          @Override
          public void visit(KeyValue version) throws IOException {
            sub = version.modRevision() == revision ? sub + 1 : 0;
            revision = version.modRevision();
            writer.add(version, sub);
            if (state.isBetweenPoints() && version.lease() != 0) {
              leasedKeys.put(Bytes.wrap(version.key().toArray()), version.lease());
            } else if (!leasedKeys.isEmpty()) {
              leasedKeys.remove(version.key());
            }
          }
        });
    List<Lease> leases =
        new ArrayList<>(
            Versions.decodeLeases(selection.timeline().read(state.entry().leases().block())));
    Set<Long> ended = new TreeSet<>(leasedKeys.values());
    leases.forEach(lease -> ended.remove(lease.id()));
    ended.forEach(id -> leases.add(new Lease(id, leases.size() + 1, ENDED_LEASE_SECONDS)));
    return leases;
  }

  private ClusterSettings settings() throws IOException {
    return ClusterSettings.parseFrom(
        selection.timeline().read(selection.point().settings()).toArray());
  }

  private static EtcdUsers users(ClusterSettings settings, List<Role> roles) {
    return new EtcdUsers(
        settings.getAuthEnabled(), settings.getAuthRevision(), settings.getUsersList(), roles);
  }

  /// All roles, with their permissions in one keyspace.
  private static List<Role> rolesOf(ClusterSettings settings, String keyspace) {
    if (keyspace.equals(DEFAULT)) {
      return settings.getRolesList();
    }
    Map<ByteString, Role> roles = new LinkedHashMap<>();
    for (Role role : settings.getRolesList()) {
      roles.put(role.getName(), role.toBuilder().clearKeyPermission().build());
    }
    settings.getKeyspacesList().stream()
        .filter(each -> each.getName().equals(keyspace))
        .flatMap(each -> each.getRolesList().stream())
        .forEach(role -> roles.put(role.getName(), role));
    return List.copyOf(roles.values());
  }
}
