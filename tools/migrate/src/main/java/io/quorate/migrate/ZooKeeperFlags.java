package io.quorate.migrate;

import io.quorate.client.Endpoint;
import io.quorate.migrate.zookeeper.AuthInfo;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The flags for copying a ZooKeeper.
final class ZooKeeperFlags {
  @Option(
      names = "--from-zookeeper",
      required = true,
      paramLabel = "HOST:PORT,...",
      description = "Servers that have the nodes, such as 10.0.0.1:2181.")
  private String source = "";

  @Option(
      names = "--to-zookeeper",
      required = true,
      paramLabel = "HOST:PORT,...",
      description = "Servers that get the nodes: those of --zookeeper-listen.")
  private String target = "";

  @Option(
      names = "--zookeeper-auth",
      paramLabel = "SCHEME:SECRET",
      description =
          "Identity for both sides, such as digest:USER:PASSWORD. It must be allowed to read and"
              + " administer all nodes. Can be repeated.")
  private List<String> authInfos = new ArrayList<>();

  /// @throws IllegalArgumentException if an address is not valid
  List<Endpoint> source() {
    return parsed("--from-zookeeper", source);
  }

  /// @throws IllegalArgumentException if an address is not valid
  List<Endpoint> target() {
    return parsed("--to-zookeeper", target);
  }

  private static List<Endpoint> parsed(String option, String addresses) {
    try {
      return Endpoint.parseList(addresses);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("%s: %s".formatted(option, e.getMessage()), e);
    }
  }

  /// @throws IllegalArgumentException if one is not valid
  List<AuthInfo> authInfos() {
    try {
      return authInfos.stream().map(AuthInfo::parse).toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--zookeeper-auth: " + e.getMessage(), e);
    }
  }
}
