package io.quorate.simulator.server;

import io.grpc.Metadata;
import io.quorate.protocol.NodeId;

/// Sees the calls of a Java client. So checks know more than the client tells its program.

interface Wiretap {
  /// May change the headers of a call, as a proxy could.
  default void begins(Metadata headers) {}

  /// The client sends a message to a server.
  default void sends(NodeId server, Object request) {}

  /// @param metadata the headers of the answers, or the trailers of a call that has succeeded
  default void served(String keyspace, Metadata metadata) {}

  /// @param request the last one of the call
  default void answered(Object request, Object response) {}
}
