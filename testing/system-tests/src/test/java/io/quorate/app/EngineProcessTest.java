package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.Quorate;
import io.quorate.testkit.ClusterTiming;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Real servers of which one is started with another engine than the others.
@SystemTest
@Timeout(1200)
class EngineProcessTest {
  private static final int USAGE = 64;

  @TempDir private Path folder;

  @Test
  void a_joining_server_with_another_engine_exits_and_names_the_right_engine() throws Exception {
    Etcdctl.requireInstalled();
    try (LocalCluster cluster = new LocalCluster(folder, 1, Quorate.server(), flags("raft"))) {
      cluster.start();
      ServerProcess first = cluster.nodes().getFirst();
      ServerProcess joining = cluster.newMember("--engine=multi-paxos");
      Etcdctl.run(first, "member", "add", joining.name(), "--peer-urls=" + joining.peerUrl());

      joining.start();

      assertThat(joining.exitCode()).isEqualTo(USAGE);
      assertThat(joining.lastLogLines())
          .containsPattern("--engine=multi-paxos does not match cluster .*, which uses raft");
    }
  }

  @Test
  void a_majority_rejects_a_founder_with_another_engine_and_starts_without_it() throws Exception {
    try (LocalCluster cluster =
        new LocalCluster(folder, 3, Quorate.server(), flags("multi-paxos"))) {
      List<ServerProcess> others = cluster.nodes().subList(0, 2);
      ServerProcess wrong = cluster.withFlags(cluster.nodes().getLast(), "--engine=raft");
      wrong.start();
      others.forEach(ServerProcess::start);

      others.forEach(cluster::awaitReady);

      awaitLine(wrong, "is set up for raft, this cluster for multi-paxos");
      others.forEach(node -> awaitLine(node, "is set up for raft, this cluster for multi-paxos"));
      assertThat(LocalCluster.status(wrong).filter(status -> status.knowsLeader())).isEmpty();
    }
  }

  private static List<String> flags(String engine) {
    return ClusterTiming.ofThisMachine().flags("--engine=" + engine, "--log-format=console");
  }

  private static void awaitLine(ServerProcess node, String words) {
    LocalCluster.await(
        node.name() + " to say: " + words,
        () -> {
          try {
            return Optional.of(Files.readString(node.log())).filter(log -> log.contains(words));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
