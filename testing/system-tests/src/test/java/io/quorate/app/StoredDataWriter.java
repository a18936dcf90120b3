package io.quorate.app;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.protocol.EngineName;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.List;

/// Has a server write a [StoredSample] and [StoredNodes], and packs its data directory.
final class StoredDataWriter {
  private StoredDataWriter() {}

  /// @param command starts the server
  /// @param folder for the server's data and log
  static void write(List<String> command, EngineName engine, Path folder, Path file)
      throws Exception {
    int nodesPort = LocalCluster.freePorts(1).getFirst();
    List<String> flags =
        List.of(
            "--engine=" + engine.word(),
            "--zookeeper-listen=127.0.0.1:" + nodesPort,
            StoredNodes.LONG_SESSIONS,
            StoredSample.QUOTA,
            "--snapshot-count=100",
            "--snapshot-catchup-entries=10");
    try (LocalCluster cluster = new LocalCluster(folder, 1, command, flags)) {
      cluster.start();
      ServerProcess node = cluster.nodes().getFirst();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", node.endpoint().port())
              .usePlaintext()
              .build();
      String description;
      try (StoredNodes nodes = new StoredNodes(nodesPort)) {
        StoredSample sample = new StoredSample(channel);
        sample.write();
        nodes.write();
        description = sample.describe() + nodes.describe();
        // Before the client closes its session, so that the session is stored.
        node.stop();
      } finally {
        var _ = channel.shutdownNow();
      }
      StoredDataFile.pack(node.dataFolder(), description, file);
    }
  }
}
