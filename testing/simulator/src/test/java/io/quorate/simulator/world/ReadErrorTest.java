package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.state.KvView;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.probe.ProbeCounter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReadErrorTest {
  private static final Duration SOON = Duration.ofSeconds(3);

  /// The node has lost nothing. The peer gets the snapshot later or from another node.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_node_survives_when_it_cannot_read_a_snapshot_for_a_peer(EngineName engine) {
    ProbeCounter probes = new ProbeCounter();
    World world = new World(1, 3, Settings.TIGHT.withEngine(engine), false, List.of(probes));
    world.start();
    world.await("ReplicasCatchUp", SOON, world::isConverged);
    Machine late = world.machines().stream().filter(each -> !leads(each)).findFirst().orElseThrow();
    late.kill();
    for (int i = 0; i < 300; i++) {
      Puts.put(world, "key", "value " + i);
    }
    List<Machine> givers = world.machines().stream().filter(each -> each != late).toList();
    List<Optional<NodeProcess>> lives = givers.stream().map(Machine::node).toList();
    late.start();
    for (int i = 0; i < 1000 && !probes.reached().containsKey(Probe.SNAPSHOT_UNAVAILABLE); i++) {
      givers.forEach(giver -> giver.faults().failNextRead()); // it may hit a page of the keys
      world.advance(Duration.ofMillis(1));
    }
    world.await("ReplicasCatchUp", SOON, world::isConverged);
    assertThat(probes.reached()).containsKeys(Probe.SNAPSHOT_UNAVAILABLE, Probe.SNAPSHOT_SENT);
    assertThat(givers.stream().map(Machine::node)).isEqualTo(lives);
  }

  /// Clients of the simulator would take an error about a lost value for a violation.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void the_only_voter_loses_no_value_by_a_read_error(EngineName engine) {
    World world = new World(1, 1, Settings.TIGHT.withEngine(engine), false, List.of());
    world.start();
    world.await("ReplicasCatchUp", SOON, world::isConverged);
    for (int i = 0; i < 300; i++) {
      Puts.put(world, "key", "value " + i);
    }
    Machine voter = world.machines().getFirst();
    KvView view = voter.node().orElseThrow().group().replica().store().view();
    voter.faults().failNextRead();
    assertThat(view.changes(2, view.revision())).hasSize(300);
    assertThat(voter.disk().hasFailed()).isTrue();
  }

  private static boolean leads(Machine machine) {
    return machine.node().orElseThrow().status().engine().leads();
  }
}
