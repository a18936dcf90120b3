package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.Found;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/// A member starts for the first time in a cluster with authentication. Its keyspaces may arrive
/// before the users.
class JoiningMemberTest {
  private static final Rule REFUSED = new Rule("StrangersAreRefused");
  private static final int READS = 100;
  private static final Bytes KEY = Bytes.utf8("secret");

  @Test
  void a_member_that_joins_shows_no_keys_to_a_stranger() {
    assertThat(brokenRule(1, EngineName.RAFT)).isEmpty();
  }

  @Test
  void a_founder_that_starts_late_shows_no_keys_to_a_stranger() {
    try (SimulatedCluster cluster = new SimulatedCluster(1, 3, Settings.ORDINARY)) {
      cluster.world.machine(3).leave();
      cluster.found();
      protectKey(cluster);

      assertThat(startAndRead(cluster, 3)).allMatch(found -> found.keyValues().isEmpty());
    }
  }

  /// Returns the rule that the simulation of a seed breaks; empty if there is none.
  static String brokenRule(long seed, EngineName engine) {
    try (SimulatedCluster cluster =
        new SimulatedCluster(seed, 4, Settings.ORDINARY.withEngine(engine))) {
      cluster.found();
      protectKey(cluster);
      List<String> urls = List.of(SimulatedServer.url(4));
      var _ = cluster.await(cluster.begin(cluster.server(1), client -> client.addMember(urls)));
      REFUSED.require(startAndRead(cluster, 4).isEmpty(), "a read without rights was answered");
      return "";
    } catch (Violation violation) {
      return violation.rule();
    }
  }

  private static void protectKey(SimulatedCluster cluster) {
    var _ =
        cluster.await(
            cluster.begin(cluster.server(1), client -> client.put(KEY, KEY).orElseThrow()));
    BoundTenants.enableLogins(cluster);
  }

  /// Returns the responses that a stranger gets.
  private static List<Found> startAndRead(SimulatedCluster cluster, int member) {
    cluster.world.machine(member).join();
    List<CompletableFuture<Found>> reads = new ArrayList<>();
    for (int read = 0; read < READS; read++) {
      reads.add(
          cluster.begin(
              ClientRoute.DIRECT.withUser("stranger"),
              cluster.server(member),
              client -> client.get(KEY, ReadLevel.SERIALIZABLE)));
      cluster.world.advance(Duration.ofMillis(2));
    }
    cluster.world.advance(SimulatedCluster.ANSWER_TIME_MAX);
    return reads.stream()
        .filter(read -> read.state() == Future.State.SUCCESS)
        .map(CompletableFuture::join)
        .toList();
  }
}
