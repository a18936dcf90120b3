package io.quorate.server.recovery;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.state.KvStore;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.TimelineCommand;
import io.quorate.server.cluster.UsedRevisions;
import io.quorate.store.KvGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The commands with which a [QuorumRecovery] begins a new timeline, and skips the revisions that
/// only the lost members may know.
final class RevisionJump {
  /// @param endings see [LostTreeSessions]
  private record Replica(String keyspace, long revision, boolean hasTree, List<Command> endings) {}

  private final ClusterState state;
  private final ClusterVersion version;

  /// By group.
  private final SortedMap<Long, Replica> replicas = new TreeMap<>();

  RevisionJump(ClusterState state, ClusterVersion version) {
    this.state = state;
    this.version = version;
  }

  /// Adds a keyspace that continues from the survivor's replica.
  void add(long group, String keyspace, KvStore store) {
    List<Command> endings =
        LostTreeSessions.endings(store, ClusterState.supportsTimelines(version));
    replicas.put(group, new Replica(keyspace, store.revision(), store.hasTree(), endings));
  }

  /// The cluster state may know a later revision than the replica has.
  private long target(Replica replica, long added) {
    return UsedRevisions.sum(
        Math.max(replica.revision, state.usedRevisions().knownOf(replica.keyspace)), added);
  }

  /// Cluster version 0.5 has only the command of `keyspace restore`, which takes no znodes.
  private Optional<Command> command(Replica replica, long added) {
    if (added == 0) {
      return Optional.empty();
    } else if (ClusterState.supportsTimelines(version)) {
      return Optional.of(new Command.SkipRevisions(target(replica, added)));
    }
    return ClusterState.supportsPlacement(version) && !replica.hasTree
        ? Optional.of(new Command.RestoreKeys(replica.revision, target(replica, added), List.of()))
        : Optional.empty();
  }

  /// By group. They must precede all other commands that the recovery adds.
  Map<Long, List<Bytes>> ofKeyspaces(long added) {
    Map<Long, List<Bytes>> commands = new TreeMap<>();
    replicas.forEach((group, replica) -> {
      for (Command each : command(replica, added).map(List::of).orElse(replica.endings)) {
        commands.computeIfAbsent(group, _ -> new ArrayList<>()).add(KvGroup.encode(each));
      }
    });
    return commands;
  }

  /// They must precede the commands that replace keyspaces, which then begin above the jump.
  ///
  /// @param timeline a random number above 0
  List<ClusterCommand> ofCluster(long added, long timeline) {
    if (!ClusterState.supportsTimelines(version)) {
      return List.of(); // the cluster gets its first timeline when its version has risen
    }
    List<ClusterCommand> commands = new ArrayList<>();
    commands.add(new TimelineCommand.Begin(state.timeline(), timeline, added, false));
    if (added > 0) {
      replicas.forEach((group, replica) ->
          commands.add(new TimelineCommand.Report(group, target(replica, added))));
      KeyspaceEntry first = state.catalogue().entries().getFirst();
      if (first.isInitial() && !replicas.containsKey(first.group())) {
        Replica empty = new Replica(first.name(), 1, false, List.of());
        commands.add(new TimelineCommand.SetFloor(first.group(), target(empty, added)));
      }
    }
    return Collections.unmodifiableList(commands);
  }

  /// For the operator.
  String plan(long added) {
    if (added == 0) {
      return "Revisions can repeat, because --bump-revision is 0: restart all clients.";
    }
    String jump =
        "Revisions grow by %d (--bump-revision), and older ones count as compacted."
            .formatted(added);
    if (ClusterState.supportsTimelines(version)) {
      return jump;
    }
    return ClusterState.supportsPlacement(version)
        ? jump
            + " At cluster version %s, those of znodes and of keyspaces without data here can repeat: restart their clients."
                .formatted(version)
        : "Revisions can repeat, because cluster version %s cannot skip them: restart all clients."
            .formatted(version);
  }
}
