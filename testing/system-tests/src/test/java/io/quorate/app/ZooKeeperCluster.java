package io.quorate.app;

import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// Servers that ZooKeeper's clients can use.
final class ZooKeeperCluster {
  private ZooKeeperCluster() {}

  /// Starts a server for each port.
  static LocalCluster start(Path folder, List<Integer> ports) throws IOException {
    Path data = Files.createDirectory(folder.resolve("cluster"));
    LocalCluster cluster =
        new LocalCluster(data, ports.size(), Quorate.server(), List.of("--log-format=console"));
    for (int i = 0; i < ports.size(); i++) {
      var _ =
          cluster.withFlags(cluster.nodes().get(i), "--zookeeper-listen=127.0.0.1:" + ports.get(i));
    }
    cluster.start();
    return cluster;
  }

  /// The ports as clients want them: `HOST:PORT,HOST:PORT`.
  static String addresses(List<Integer> ports) {
    return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
  }
}
