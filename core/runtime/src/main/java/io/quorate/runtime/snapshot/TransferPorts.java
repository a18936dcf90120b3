package io.quorate.runtime.snapshot;

import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.event.LogNames;
import io.quorate.runtime.peer.PeerVersions;
import io.quorate.runtime.port.Ports;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.SnapshotStore;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/// The disk, network and clock that all transfers of one node share, whether the node runs or
/// rebuilds its disk.
///
/// @param network sends a message; returns false if it was certainly not sent
/// @param clock the time of the present run, in nanoseconds
/// @param fetchRate limits the fetches of all groups together
@SuppressWarnings("deprecation") // LogNames is deprecated for users only
public record TransferPorts(
    SnapshotStore store,
    Ports.Background background,
    BiPredicate<NodeId, PeerMessage> network,
    PeerVersions versions,
    LongSupplier clock,
    LogNames names,
    EngineOptions options,
    CopyRateLimit.Copy fetchRate) {
  /// How long a member waits for one source before it tries another.
  public long sourceTimeoutNanos() {
    return 5 * electionTimeoutNanos();
  }

  /// A block takes longer only during an outage, or on a connection that is too slow for a member.
  long blockNanosMax() {
    return 64 * electionTimeoutNanos();
  }

  long electionTimeoutNanos() {
    return options.electionTimeout().toNanos();
  }

  long now() {
    return clock.getAsLong();
  }

  /// Sends a response. If it is lost, the peer repeats its request.
  public void respond(NodeId to, PeerMessage response) {
    var _ = network.test(to, response);
  }

  public TransferPorts with(Ports.Background other) {
    return new TransferPorts(store, other, network, versions, clock, names, options, fetchRate);
  }
}
