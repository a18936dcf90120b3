package io.quorate.zookeeper.session;

import io.quorate.memory.Share;
import io.quorate.net.ConnectionLog;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.call.activity.RequestActivity;
import io.quorate.server.call.admission.Admission;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.transaction.Scheduler;
import io.quorate.zookeeper.login.TreeAudit;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// What the connections of a port share.
///
/// @param clients those of the keyspace with the tree; empty until this server hosts it
/// @param refusals says why connections have got no session
/// @param readers executes reads of values that are not in memory
public record PortContext(
    ZooKeeperOptions options,
    ServerLimits bounds,
    TreeAudit audit,
    Supplier<Optional<TreeClients>> clients,
    PortCounters counters,
    ConnectionLog refusals,
    Scheduler scheduler,
    Executor readers,
    RequestActivity activity,
    Admission admission) {
  /// The length of the longest answer to a read: the account for responses.
  public long answerBytesMax() {
    return Math.min(bounds.bytes(Share.RESPONSES), 1 << 30);
  }
}
