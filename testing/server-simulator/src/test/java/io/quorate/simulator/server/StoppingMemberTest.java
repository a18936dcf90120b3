package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.simulator.world.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StoppingMemberTest {
  private static final NodeId STOPPING = new NodeId(3);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1, 3, Settings.ORDINARY);

  @Test
  void the_balancer_returns_no_leadership_to_a_member_that_has_announced_its_stop() {
    cluster.found();
    for (String name : List.of("a", "b", "c", "d", "e", "f")) {
      cluster.await(cluster.begin(cluster.server(1), client -> client.createKeyspace(name)));
    }
    cluster.world.advance(Duration.ofSeconds(30));
    assertThat(ledGroups()).isNotEmpty();

    cluster.server(STOPPING.value()).core().announceStop();
    ledGroups().forEach(group -> group.transferLeadership(new NodeId(1)));
    cluster.world.advance(Duration.ofSeconds(5));
    assertThat(ledGroups()).isEmpty();

    cluster.world.await(
        "a member that runs on leads again", Duration.ofSeconds(30), () -> !ledGroups().isEmpty());
  }

  @Test
  void a_member_hands_over_a_few_leaderships_at_a_time_and_to_all_others() {
    foundWithManyKeyspaces();
    int before = ledGroups().size();

    cluster.server(STOPPING.value()).core().beginHandOver();

    cluster.world.advance(Duration.ofMillis(270));
    assertThat(before - ledGroups().size()).isBetween(1, 8);
    cluster.world.advance(Duration.ofSeconds(1));
    assertThat(ledGroups()).isEmpty();
    assertThat(ledBy(1).size() - ledBy(2).size()).isBetween(-5, 5);
  }

  @Test
  void a_hand_over_that_is_begun_again_keeps_its_pace() {
    foundWithManyKeyspaces();
    int before = ledGroups().size();
    for (int i = 0; i < 9; i++) {
      cluster.server(STOPPING.value()).core().beginHandOver();
      cluster.world.advance(Duration.ofMillis(30));
    }
    assertThat(before - ledGroups().size()).isBetween(1, 8);
  }

  @Test
  void another_stopping_member_gets_leaderships_only_as_the_last_resort() {
    foundWithManyKeyspaces();
    for (long member : List.of(3L, 2L)) {
      cluster.server(member).core().beginHandOver();
      cluster.world.advance(Duration.ofSeconds(2));
      assertThat(ledBy(member)).isEmpty();
    }
    assertThat(ledBy(3)).isEmpty();

    cluster.server(1).core().beginHandOver();
    cluster.world.advance(Duration.ofSeconds(4));
    assertThat(ledBy(1)).isEmpty();
  }

  @Test
  void a_restarted_member_gets_most_of_its_share_before_the_next_one_stops() {
    foundWithManyKeyspaces();

    cluster.kill(cluster.world.machine(3));
    cluster.world.advance(Duration.ofSeconds(5));
    cluster.world.machine(3).start();
    cluster.world.advance(Duration.ofSeconds(10));

    assertThat(ledGroups()).hasSizeBetween(15, 22);
  }

  @Test
  void a_restarted_member_is_ready_only_when_it_has_what_it_missed() {
    foundWithManyKeyspaces();
    cluster.kill(cluster.world.machine(3));
    cluster.world.advance(Duration.ofSeconds(5));
    Bytes value = Bytes.wrap(new byte[20_000]);
    for (int i = 0; i < 120; i++) {
      String name = "tenant-" + i % 60;
      cluster.await(
          cluster.begin(
              cluster.server(1), client -> client.inKeyspace(name).put(Bytes.utf8("k"), value)));
    }
    cluster.world.advance(Duration.ofSeconds(5));
    Map<Long, Long> applied = new TreeMap<>();
    cluster
        .server(1)
        .core()
        .groups()
        .forEach(group -> applied.put(group.number(), group.status().appliedIndex()));

    cluster.world.machine(3).start();
    cluster.world.await(
        "readiness",
        Duration.ofSeconds(30),
        () ->
            cluster
                .server(STOPPING)
                .filter(server -> server.core().unreadiness().isEmpty())
                .isPresent());

    assertThat(cluster.server(3).core().groups())
        .allMatch(group -> group.status().appliedIndex() >= applied.get(group.number()));
  }

  private void foundWithManyKeyspaces() {
    cluster.found();
    for (int i = 0; i < 60; i++) {
      String name = "tenant-" + i;
      cluster.await(cluster.begin(cluster.server(1), client -> client.createKeyspace(name)));
    }
    cluster.world.advance(Duration.ofSeconds(30));
  }

  private List<Group<?, ?>> ledGroups() {
    return ledBy(STOPPING.value());
  }

  private List<Group<?, ?>> ledBy(long member) {
    return cluster.server(member).core().groups().stream()
        .filter(group -> group.status().engine().leads())
        .toList();
  }
}
