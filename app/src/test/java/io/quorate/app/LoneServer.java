package io.quorate.app;

import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A server in this process that is the only member of its cluster.
final class LoneServer {
  /// A server that is started again keeps its peer address, as its flags would.
  private static final Map<Path, Integer> PEER_PORTS = new ConcurrentHashMap<>();

  private LoneServer() {}

  /// Returns when the server is ready. Its port opens earlier, before the server is registered as a
  /// member and, after a restore, before it accepts logins.
  ///
  /// @param port for clients
  static EtcdServer start(Path folder, int port, String... moreFlags) {
    EtcdServer server = startWithoutWaiting(folder, port, moreFlags);
    server.ready().orTimeout(1, TimeUnit.MINUTES).join();
    return server;
  }

  /// A copy of a directory is started with the flags of the original.
  static void copied(Path original, Path copy) {
    PEER_PORTS.put(copy, PEER_PORTS.get(original));
  }

  /// As [#start], for a server that gets no leader.
  static EtcdServer startWithoutWaiting(Path folder, int port, String... moreFlags) {
    int peers = PEER_PORTS.computeIfAbsent(folder, _ -> LocalCluster.freePorts(1).getFirst());
    List<String> usual =
        List.of(
            "--name=a",
            "--data-dir=" + folder,
            "--listen-client-urls=http://127.0.0.1:" + port,
            "--advertise-client-urls=http://127.0.0.1:" + port,
            "--listen-peer-urls=http://127.0.0.1:" + peers,
            "--initial-advertise-peer-urls=http://127.0.0.1:" + peers,
            "--initial-cluster=a=http://127.0.0.1:" + peers);
    List<String> flags = Stream.concat(usual.stream(), Stream.of(moreFlags)).toList();
    return EtcdServer.start(ServerOptions.parse(flags));
  }
}
