package io.quorate.zookeeper.session;

import io.quorate.kv.state.KvStore;
import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.zookeeper.watch.Watches;
import java.time.Duration;

/// The figures of a member that only the node's thread can read.
///
/// @param syncedFollowers the voters that are alive and up to date, if this member leads
/// @param watching the number of connections with watches
public record TreeFigures(
    Mode mode,
    long zxid,
    long nodes,
    long ephemerals,
    long sessions,
    long bytes,
    int voters,
    int syncedFollowers,
    int watching,
    int watchedPaths,
    long watches) {
  public static final TreeFigures NONE =
      new TreeFigures(Mode.LOOKING, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  /// A member that has been catching up for so long does not count as serving.
  private static final Duration LAG_MAX = Duration.ofSeconds(10);

  /// What a member does, in ZooKeeper's words.
  public enum Mode {
    STANDALONE("standalone", "leading - broadcast"),
    LEADER("leader", "leading - broadcast"),
    FOLLOWER("follower", "following - broadcast"),
    OBSERVER("observer", "observing - broadcast"),
    READ_ONLY("read-only", "looking"),

    /// It serves nobody.
    LOOKING("looking", "looking");

    private final String serverState;
    private final String peerState;

    Mode(String serverState, String peerState) {
      this.serverState = serverState;
      this.peerState = peerState;
    }

    public String serverState() {
      return serverState;
    }

    public String peerState() {
      return peerState;
    }
  }

  /// @param now in nanoseconds
  static TreeFigures of(TreeClients clients, KvStore store, long now) {
    Keyspace keyspace = clients.keyspace();
    Watches<ClientConnection> watches = clients.watches();
    long sessions = store.nodes().countSessions();
    return new TreeFigures(
        mode(clients, now),
        store.revision(),
        store.nodes().countNodes(),
        store.leasedKeyCount() - sessions,
        sessions,
        store.bytesInUse(),
        keyspace.status().engine().configuration().allVoters().size(),
        keyspace.keys().group().transferCandidates().size(),
        watches.watcherCount(),
        watches.pathCount(),
        watches.count());
  }

  private static Mode mode(TreeClients clients, long now) {
    ReplicaStatus replica = clients.keyspace().status();
    Engine.Status status = replica.engine();
    if (status.leader().isEmpty() || replica.lags(now, LAG_MAX)) {
      return clients.servesReadOnly() ? Mode.READ_ONLY : Mode.LOOKING;
    }
    if (status.leads()) {
      return status.configuration().members().size() == 1 ? Mode.STANDALONE : Mode.LEADER;
    }
    return status.isLearner() ? Mode.OBSERVER : Mode.FOLLOWER;
  }

  /// The answer to `isro`.
  public String access() {
    return switch (mode) {
      case STANDALONE, LEADER, FOLLOWER, OBSERVER -> "rw";
      case READ_ONLY -> "ro";
      case LOOKING -> "null";
    };
  }
}
