package io.quorate.runtime.replica;

import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.peer.Peers;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.request.RequestQueue;
import io.quorate.runtime.snapshot.SnapshotTurns;
import io.quorate.runtime.snapshot.TransferPorts;
import io.quorate.wal.snapshot.CopyRateLimit;
import java.time.Duration;

/// The lower layers from which the replicas of a node are built. Only the constructor of [Replica]
/// reads this record, apart from the `elections`, which the node runs.
///
/// @param slowQuorumWarnings all groups see the same slow network, so one of them warns at a time
public record SharedParts(
    NodeContext context,
    Ports.Background background,
    NodeLog log,
    Peers peers,
    RequestQueue queue,
    TransferPorts transfers,
    SnapshotTurns turns,
    ElectionTurns elections,
    RateLimiter slowQuorumWarnings) {
  public static SharedParts create(
      NodeContext context, Ports ports, NodeLog log, Peers peers, RequestQueue queue) {
    NodeOptions options = context.options();
    TransferPorts transfers =
        new TransferPorts(
            ports.snapshots(),
            context::background,
            (to, message) -> {
              peers.outbox().send(to, message);
              return true;
            },
            peers.versions(),
            context::now,
            context.names(),
            options.engineOptions(),
            ports
                .snapshots()
                .rateLimit()
                .begin(CopyRateLimit.Kind.FETCH, options.snapshots().fetchBytesPerSecond()));

    return new SharedParts(
        context,
        ports.background(),
        log,
        peers,
        queue,
        transfers,
        new SnapshotTurns(),
        new ElectionTurns(context),
        new RateLimiter(Duration.ofMinutes(1)));
  }

  /// The same parts with the [context of one replica][NodeContext#forReplica].
  public SharedParts with(NodeContext own) {
    return new SharedParts(
        own,
        background,
        log,
        peers,
        queue,
        transfers.with(own::background),
        turns,
        elections,
        slowQuorumWarnings);
  }
}
