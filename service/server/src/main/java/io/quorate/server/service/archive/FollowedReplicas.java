package io.quorate.server.service.archive;

import io.quorate.kv.state.KvStore;
import io.quorate.server.cluster.ArchiveList;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceDuty;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The replicas that archivers read. An archiver does not read a keyspace that rests, so a replica
/// that keeps nothing stays followed until its next change. Only the others are maintained.
///
/// Used on the node's thread.
public final class FollowedReplicas implements KeyspaceDuty {
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(2);

  private final Scheduler scheduler;
  private final Supplier<ArchiveList> archives;

  /// By keyspace and archive.
  private final Map<Keyspace, Map<String, FollowedReplica>> all = new HashMap<>();

  /// Those that may keep something. While there are none, there is no timer.
  private final Set<Keyspace> maintained = new LinkedHashSet<>();

  public FollowedReplicas(Scheduler scheduler, Supplier<ArchiveList> archives) {
    this.scheduler = scheduler;
    this.archives = archives;
  }

  FollowedReplica follow(Keyspace keyspace, KvStore store, String archive) {
    maintainLater(keyspace);
    return all.computeIfAbsent(keyspace, _ -> new TreeMap<>())
        .compute(
            archive,
            (_, known) ->
                known != null && known.isCurrent()
                    ? known
                    : new FollowedReplica(keyspace, store, scheduler));
  }

  Optional<FollowedReplica> find(Keyspace keyspace, String archive) {
    return Optional.ofNullable(all.getOrDefault(keyspace, Map.of()).get(archive))
        .filter(FollowedReplica::isCurrent);
  }

  @Override
  public void perform(Keyspace keyspace) {
    if (all.containsKey(keyspace)) {
      maintainLater(keyspace);
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    return false;
  }

  @Override
  public void forget(Keyspace keyspace) {
    all.remove(keyspace);
  }

  private void maintainLater(Keyspace keyspace) {
    if (maintained.isEmpty()) {
      scheduler.schedule(MAINTENANCE_INTERVAL, this::maintain);
    }
    maintained.add(keyspace);
  }

  private void maintain() {
    List<Keyspace> due = List.copyOf(maintained);
    maintained.clear();
    for (Keyspace keyspace : due) {
      Map<String, FollowedReplica> byArchive = all.getOrDefault(keyspace, new TreeMap<>());
      Collection<FollowedReplica> replicas = byArchive.values();
      replicas.removeIf(replica -> !replica.maintain());
      if (replicas.size() > ArchiveList.ARCHIVES_MAX) {
        forgetUnlisted(byArchive);
      }
      if (replicas.isEmpty()) {
        all.remove(keyspace);
      } else if (!replicas.stream().allMatch(FollowedReplica::rests)) {
        maintainLater(keyspace);
      }
    }
  }

  /// Those that rest never expire. Age does not tell which are in use, since none of them is read.
  private void forgetUnlisted(Map<String, FollowedReplica> byArchive) {
    Set<String> listed = archives.get().byLocation().keySet();
    byArchive
        .entrySet()
        .removeIf(each -> each.getValue().rests() && !listed.contains(each.getKey()));
  }
}
