package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // it counts threads
class QuorateClusterTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private static void put(EtcdClient client, String value) {
    assertThat(client.put(KEY, Bytes.utf8(value))).isInstanceOf(Outcome.Done.class);
  }

  private static List<String> values(EtcdClient client) {
    return client.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE).keyValues().stream()
        .map(each -> each.value().toUtf8())
        .toList();
  }

  @Test
  void a_cluster_survives_a_crash_and_a_partition_and_leaves_nothing() throws IOException {
    Set<Thread> threadsBefore = threads();
    QuorateServer cluster = QuorateServer.start(3, "--engine=multi-paxos");
    Path folder = cluster.folder();
    try (cluster) {
      QuorateNode first = cluster.leader();
      put(first.client(), "a");
      first.kill();
      QuorateNode second = cluster.leader();
      put(second.client(), "b");
      first.start();
      second.isolate();
      first.stop();
      assertThatThrownBy(cluster::leader)
          .hasMessage("there is no leader, because only 1 of 3 nodes are connected");
      first.start();
      QuorateNode third = cluster.leader();
      assertThat(third).isNotSameAs(second);
      assertThat(values(third.client())).containsExactly("b");
      assertThat(second.isRunning()).isTrue();
      cluster.heal();
      assertThat(values(second.client())).containsExactly("b");
    }
    for (QuorateNode node : cluster.nodes()) {
      new ServerSocket(node.uri().getPort()).close();
      assertThatThrownBy(node::start).hasMessage("this server was closed; start another one");
    }
    assertThat(folder).doesNotExist();
    var _ =
        LocalCluster.await(
            "the end of all threads",
            Duration.ofSeconds(5),
            () -> Optional.of(threads()).filter(threadsBefore::containsAll));
  }

  /// Without threads that the JDK keeps, and those of gRPC and Netty that end when they have been
  /// idle for a second.
  private static Set<Thread> threads() {
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(thread ->
        thread
            .getName()
            .matches("(grpc-|globalEvent|ForkJoin|VirtualThread|MasterPoller|Cleaner).*"));
    return threads;
  }
}
