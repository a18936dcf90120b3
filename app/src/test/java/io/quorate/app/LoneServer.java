package io.quorate.app;

import io.quorate.backup.Backup;
import io.quorate.backup.ChangeVisitor;
import io.quorate.backup.EtcdUsers;
import io.quorate.backup.FurtherKeyspace;
import io.quorate.bytes.system.Age;
import io.quorate.kv.Lease;
import io.quorate.server.EtcdServer;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.recovery.restore.Restore;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.AgeSeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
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

  /// The revision of the calling test's default keyspace after so many writes.
  static long revisionAfter(long writes) {
    return Age.of(AgeSeed.ofCaller()).revision() + writes;
  }

  /// A copy of a directory is started with the flags of the original.
  static void copied(Path original, Path copy) {
    PEER_PORTS.put(copy, PEER_PORTS.get(original));
  }

  /// As [#start], for a server that gets no leader.
  static EtcdServer startWithoutWaiting(Path folder, int port, String... moreFlags) {
    boolean isFirstStart = !PEER_PORTS.containsKey(folder);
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
    ServerOptions options = ServerOptions.parse(flags);
    if (isFirstStart) {
      restoreOldCluster(options);
    }
    return EtcdServer.start(options);
  }

  /// Gives a server without data the revision of the calling test's [Age].
  private static void restoreOldCluster(ServerOptions options) {
    long seed = AgeSeed.ofCaller();
    Age age = Age.of(seed);
    String[] content = options.dataFolder().toFile().list();
    if (age.isYoung() || (content != null && content.length > 0)) {
      return;
    }
    System.out.printf(
        "%s begins with -Dquorate.seed=%d at revision %d%n",
        options.dataFolder(), seed, age.revision());
    try {
      var _ = new Restore(new EmptyBackup(age.term()), options, age.revision() - 1, _ -> {}).run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record EmptyBackup(long term) implements Backup {
    @Override
    public Path path() {
      return Path.of("empty.db");
    }

    @Override
    public long revision() {
      return 1;
    }

    @Override
    public long compactRevision() {
      return -1;
    }

    @Override
    public void changes(ChangeVisitor visitor) {}

    @Override
    public List<Lease> leases() {
      return List.of();
    }

    @Override
    public EtcdUsers users() {
      return EtcdUsers.NONE;
    }

    @Override
    public SequencedMap<FurtherKeyspace, Backup> furtherKeyspaces() {
      return new LinkedHashMap<>();
    }

    @Override
    public void close() {}
  }
}
