package io.quorate.server;

import io.quorate.server.call.Api;
import io.quorate.server.call.OpenStreams;
import io.quorate.server.etcd.WatchService;
import io.quorate.server.forward.ForwardedService;
import io.quorate.server.forward.Forwarder;
import io.quorate.server.forward.ReplicaHint;
import io.quorate.server.quorate.NodeEventService;
import io.quorate.server.rpc.WorkerThreads;
import io.quorate.server.tenant.KeyspaceProbe;

/// The server's services for clients, and for the members that forward their calls.
///
/// @param streams the open calls with streams
/// @param watches etcd's `Watch` service
public record ClientServices(
    Api api,
    ReplicaHint hint,
    KeyspaceProbe probe,
    Forwarder forwarder,
    ForwardedService forwarded,
    OpenStreams streams,
    NodeEventService events,
    WatchService watches,
    WorkerThreads workers) {

  /// Ends all open calls, and later ones at once.
  void stop() {
    forwarder.stop();
    forwarded.stop();
    events.close();
    streams.stop();
    watches.stop();
    workers.stopPasswords();
  }
}
