package io.quorate.server.cluster;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.Share;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.base.peer.MemberCalls;
import io.quorate.server.flags.ServerOptions;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// What every area of a server builds on: its flags, its node, and the cluster state.
///
/// @param cluster the group of the `state`
/// @param calls to other members
/// @param requestTimeout the node's timeout for requests
@SuppressWarnings("exports") // only this module uses it
public record ServerContext(
    ServerOptions options,
    GroupHost node,
    Scheduler scheduler,
    MemoryAccounts accounts,
    Duration requestTimeout,
    ClusterState state,
    Group<ClusterState, ClusterAnswer> cluster,
    EventNames names,
    MemberCalls calls) {
  /// An election rarely takes longer. So a server without a leader for this time was cut off.
  private static final int ELECTION_TIMEOUTS_WITHOUT_LEADER = 3;

  /// Hosts the cluster state. Must be called before the node starts.
  public static ServerContext host(
      ServerOptions options,
      Configuration founders,
      GroupHost node,
      Scheduler scheduler,
      MemoryAccounts accounts,
      Duration requestTimeout) {
    ClusterState state = new ClusterState();
    ClusterNames names = new ClusterNames(state, options.ids().memberIds());
    node.useNames(names);
    var cluster = node.host(Catalogue.CLUSTER_STATE.group(), founders, state);
    MemberCalls calls =
        MemberCalls.over(
            cluster, scheduler, options.timing().electionTimeout(), accounts.of(Share.CLIENTS));
    return new ServerContext(
        options, node, scheduler, accounts, requestTimeout, state, cluster, names, calls);
  }

  public NodeId self() {
    return calls.self();
  }

  public Duration electionTimeout() {
    return options.timing().electionTimeout();
  }

  /// A server that has known no leader for so long counts as cut off.
  public Duration withoutLeaderMax() {
    return electionTimeout().multipliedBy(ELECTION_TIMEOUTS_WITHOUT_LEADER);
  }

  public InstantSource wallClock() {
    return () -> Instant.ofEpochMilli(scheduler.wallMillis());
  }
}
