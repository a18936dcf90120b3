package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.NodeStatus;
import io.quorate.protocol.EngineName;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.ListedRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Data folders that earlier releases have written. `UpgradeProcessTest` makes the files.
class StoredDataTest {
  /// Builds between releases with formats of their own: `adbf93f` has the first leases, `66f3b49`
  /// sessions with random ids, and `60ebbef` the first znodes.
  private static final List<String> BETWEEN_RELEASES = List.of("adbf93f", "66f3b49", "60ebbef");

  @TempDir private Path folder;

  /// The previous release with Raft first, which is all that a quick build opens.
  static Stream<Arguments> builds() {
    List<String> builds =
        Stream.concat(
                ListedRelease.all().reversed().stream().map(ListedRelease::number),
                BETWEEN_RELEASES.stream())
            .toList();
    List<Arguments> all =
        builds.stream()
            .flatMap(
                build -> Stream.of(EngineName.values()).map(engine -> Arguments.of(build, engine)))
            .toList();
    return Effort.cases(1, all).stream();
  }

  @Test
  void every_release_has_stored_data() {
    for (ListedRelease release : ListedRelease.all()) {
      for (EngineName engine : EngineName.values()) {
        String name = StoredDataFile.name(release.number(), engine);
        assertThat(StoredDataFile.class.getResource(name))
            .withFailMessage("%s is missing; CONTRIBUTING.md tells how to write it", name)
            .isNotNull();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("builds")
  void the_server_reads_the_data_directory_of_an_earlier_release(String build, EngineName engine)
      throws Exception {
    String expected = StoredDataFile.unpack(StoredDataFile.name(build, engine), folder);
    boolean hasNodes = expected.contains("\nnode ");
    assertThat(describe(engine, hasNodes)).isEqualTo(expected);
    assertThat(describe(engine, hasNodes)).as("after another start").isEqualTo(expected);
  }

  private String describe(EngineName engine, boolean hasNodes) throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    int port = ports.getFirst();
    List<String> flags = new ArrayList<>(List.of("--engine=" + engine.word(), StoredSample.QUOTA));
    if (hasNodes) {
      flags.add("--zookeeper-listen=127.0.0.1:" + ports.getLast());
      flags.add(StoredNodes.LONG_SESSIONS);
    }
    EtcdServer server = LoneServer.start(folder, port, flags.toArray(String[]::new));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try (server;
        EtcdClient client =
            EtcdClient.of(new Endpoint("127.0.0.1", port), Duration.ofSeconds(20))) {
      var _ =
          LocalCluster.await(
              "a leader", () -> Optional.of(client.status()).filter(NodeStatus::leads));
      String stored = new StoredSample(channel).describe();
      return hasNodes ? stored + describeNodes(ports.getLast()) : stored;
    } finally {
      var _ = channel.shutdownNow();
    }
  }

  private static String describeNodes(int port) throws Exception {
    try (StoredNodes nodes = new StoredNodes(port)) {
      return nodes.describe();
    }
  }
}
