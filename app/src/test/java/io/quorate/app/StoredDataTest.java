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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Data folders that earlier releases have written. `UpgradeProcessTest` makes the files.
class StoredDataTest {
  @TempDir private Path folder;

  /// `adbf93f` has leases, `742a16d` state files, `66f3b49` sessions with random ids, and `60ebbef`
  /// nodes of ZooKeeper's clients.
  static Stream<Arguments> releases() {
    return Effort.cases(
            1, List.of("19835f04", "742a16d", "8d4f3ce", "adbf93f", "66f3b49", "60ebbef"))
        .stream()
        .flatMap(
            release -> Stream.of(EngineName.values()).map(engine -> Arguments.of(release, engine)));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void the_server_reads_the_data_directory_of_an_earlier_release(String release, EngineName engine)
      throws Exception {
    String expected =
        StoredDataFile.unpack("stored-by-%s-%s.zip".formatted(release, engine.word()), folder);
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
