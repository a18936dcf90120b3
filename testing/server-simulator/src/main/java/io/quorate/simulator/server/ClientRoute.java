package io.quorate.simulator.server;

import io.grpc.Attributes;
import io.quorate.server.ServerCore;
import io.quorate.workloads.testbed.Wiretap;
import java.util.Optional;

/// The way from a client to the simulated servers.
///
/// @param isDirect whether calls take no time, and break only if their server exits
/// @param attributes what a server knows of a connection, such as the user of its certificate
/// @param keyspace that new clients use instead of the default one
record ClientRoute(
    boolean isDirect, Wiretap wiretap, Attributes attributes, Optional<String> keyspace) {
  static final ClientRoute FAULTY =
      new ClientRoute(false, new Wiretap() {}, Attributes.EMPTY, Optional.empty());
  static final ClientRoute DIRECT =
      new ClientRoute(true, FAULTY.wiretap, Attributes.EMPTY, Optional.empty());

  ClientRoute withWiretap(Wiretap observer) {
    return new ClientRoute(isDirect, observer, attributes, keyspace);
  }

  ClientRoute withUser(String name) {
    return new ClientRoute(isDirect, wiretap, ServerCore.connectionOf(name), keyspace);
  }

  ClientRoute withKeyspace(String name) {
    return new ClientRoute(isDirect, wiretap, attributes, Optional.of(name));
  }
}
