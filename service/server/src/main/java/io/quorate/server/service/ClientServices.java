package io.quorate.server.service;

import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.Api;
import io.quorate.server.call.OpenStreams;
import io.quorate.server.call.forward.ForwardedService;
import io.quorate.server.call.forward.Forwarder;
import io.quorate.server.call.forward.ReplicaHint;
import io.quorate.server.call.tenant.KeyspaceProbe;
import io.quorate.server.service.etcd.WatchService;
import io.quorate.server.service.quorate.NodeEventService;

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
  public void stop() {
    forwarder.stop();
    forwarded.stop();
    events.close();
    streams.stop();
    watches.stop();
    workers.stopPasswords();
  }
}
