package io.quorate.bench.compare;

import io.quorate.bench.load.ZooKeeperLoad;
import io.quorate.cli.process.ZooKeeperMain;
import io.quorate.client.Endpoint;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Three servers with ZooKeeper's protocol on this machine: of ZooKeeper, or of this program.
///
/// @param endpoints where they listen for ZooKeeper's clients
record ZooKeeperServers(ComparedServer side, List<ServerProcess> nodes, List<Endpoint> endpoints) {
  private static final int SIZE = 3;
  private static final Pattern LIBRARY = Pattern.compile("zookeeper-(\\d.*)\\.jar");

  /// ZooKeeper's followers keep a silent leader for five seconds, so a busy machine must not cost
  /// this server its leader much earlier.
  private static final List<String> TIMEOUTS =
      List.of("--heartbeat-interval=500", "--election-timeout=5000");

  /// The version of the release in this folder; empty if there is none.
  static Optional<String> version(Path installation) throws IOException {
    Path libraries = installation.resolve("lib");
    if (!Files.isDirectory(libraries)) {
      return Optional.empty();
    }
    try (Stream<Path> files = Files.list(libraries)) {
      return files
          .map(file -> LIBRARY.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(name -> name.group(1))
          .findFirst();
    }
  }

  static ZooKeeperServers ofQuorate(Contender build, Path folder) throws IOException {
    List<String> flags = Stream.concat(TIMEOUTS.stream(), build.flags().stream()).toList();
    LocalCluster cluster =
        new LocalCluster(Files.createDirectories(folder), SIZE, build.command(), flags);
    List<Endpoint> endpoints =
        LocalCluster.freePorts(SIZE).stream().map(port -> new Endpoint("127.0.0.1", port)).toList();
    for (int i = 0; i < SIZE; i++) {
      cluster.withFlags(cluster.nodes().get(i), "--zookeeper-listen=" + endpoints.get(i));
    }
    return new ZooKeeperServers(build.side(), cluster.nodes(), endpoints).start();
  }

  /// @param installation the folder of an unpacked release of ZooKeeper
  static ZooKeeperServers ofZooKeeper(Path installation, Path folder) throws IOException {
    List<ServerProcess> nodes =
        new LocalCluster(
                Files.createDirectories(folder),
                SIZE,
                ZooKeeperMain.command(installation),
                ZooKeeperMain.flags(LocalCluster.freePorts(SIZE)))
            .nodes();
    return new ZooKeeperServers(
            new ComparedServer("ZooKeeper", version(installation).orElse("")),
            nodes,
            nodes.stream().map(ServerProcess::endpoint).toList())
        .start();
  }

  /// A server accepts connections before it knows a leader, but then closes them.
  private ZooKeeperServers start() {
    nodes.forEach(ServerProcess::start);
    for (Endpoint each : endpoints) {
      LocalCluster.await(
          "a session at " + each,
          () -> {
            try (ZooKeeperLoad _ = new ZooKeeperLoad(List.of(each), 1, 0)) {
              return Optional.of(true);
            } catch (IOException _) {
              return Optional.empty();
            }
          });
    }
    return this;
  }

  Duration processorTime() {
    return nodes.stream().map(ServerProcess::processorTime).reduce(Duration.ZERO, Duration::plus);
  }
}
