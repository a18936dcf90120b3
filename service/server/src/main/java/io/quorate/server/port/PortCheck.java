package io.quorate.server.port;

import io.quorate.net.SocketError;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.flags.Addresses;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.Reason;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.flags.ServerUrl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;

/// Whether a server can listen on its addresses. A new server finds that out before it creates its
/// data directory. Otherwise the next start would ignore the corrected flags of the cluster.
public final class PortCheck {
  private PortCheck() {}

  /// @throws IOException if an address is in use or belongs to another machine
  public static void require(ServerOptions options) throws IOException {
    requireKeyspaceNames(options);
    require("peers at", options.addresses().listenPeers());
    require(
        "clients on",
        options
            .addresses()
            .listenAll()
            .filter(HttpUrl.class::isInstance)
            .map(HttpUrl.class::cast)
            .toList());
  }

  static void requireKeyspaceNames(ServerOptions options) {
    for (Addresses.OfKeyspace address : options.addresses().listenKeyspaces()) {
      if (!KeyspaceEntry.isName(address.keyspace())) {
        throw new FlagException(
            "--listen-keyspace-urls has the invalid keyspace name '%s': use %s"
                .formatted(address.keyspace(), KeyspaceEntry.NAME_RULE));
      }
    }
  }

  private static void require(String users, List<HttpUrl> urls) throws IOException {
    for (HttpUrl url : urls) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(url.host(), url.port()));
      } catch (IOException e) {
        throw failure(users, url, e);
      }
    }
  }

  /// Says who would have used an address, and what to do.
  static IOException failure(String users, ServerUrl url, IOException cause) {
    return new IOException(
        "cannot listen for %s %s: %s"
            .formatted(users, url, SocketError.ofListening(Reason.first(cause))),
        cause);
  }
}
