package io.quorate.server.port;

import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import java.util.Optional;

/// A port on which the server listens.
interface ServerPort extends AutoCloseable {
  /// Stops accepting connections, and sends the clients away one after the other, if their protocol
  /// can do that without failing a request.
  default void dismissInTurn() {}

  /// Stops accepting requests, and waits for open ones for a limited time.
  void drain();

  /// Closes the port and its connections.
  @Override
  void close();

  /// Where and how a port listens.
  ///
  /// @param channels creates the listening channel
  /// @param tls absent for unencrypted connections
  record Listener(
      SocketAddress address,
      ChannelFactory<? extends ServerChannel> channels,
      Optional<TlsHandshakes> tls) {}
}
