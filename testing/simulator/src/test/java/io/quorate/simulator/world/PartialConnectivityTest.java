package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.event.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Partial connectivity: some pairs of nodes cannot reach each other, and others can reach both. As
/// long as one node reaches a majority, the cluster must have a stable leader and serve requests.
class PartialConnectivityTest {
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Duration LONG = Duration.ofSeconds(20);

  /// The follower would depose the leader repeatedly if the third node voted for it.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_follower_that_cannot_hear_the_leader_does_not_depose_it(EngineName engine) {
    World world = running(3, engine);
    Machine leader = world.leader().orElseThrow();
    Machine deaf = others(world, leader).getFirst();
    cut(world, leader, deaf);
    long reigns = reigns(world);
    world.advance(LONG);
    assertThat(reigns(world)).isEqualTo(reigns);
    assertThat(world.leader()).contains(leader);
    serve(world, others(world, deaf));

    world.heal();
    world.await("all have applied everything", SOON, world::isConverged);
    assertThat(reigns(world)).as("nor when it hears it again").isEqualTo(reigns);
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void followers_that_do_not_hear_each_other_are_served(EngineName engine) {
    World world = running(3, engine);
    List<Machine> followers = others(world, world.leader().orElseThrow());
    cut(world, followers.getFirst(), followers.getLast());
    long reigns = reigns(world);
    world.advance(LONG);
    serve(world, world.machines());
    assertThat(reigns(world)).isEqualTo(reigns);
  }

  /// The leader steps down by itself, and only the node in the middle can win the election.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void the_only_node_that_reaches_a_majority_becomes_the_leader(EngineName engine) {
    World world = running(5, engine);
    Machine leader = world.leader().orElseThrow();
    Machine middle = others(world, leader).getFirst();
    for (Machine one : others(world, middle)) {
      others(world, middle).stream().filter(m -> m != one).forEach(m -> cut(world, one, m));
    }
    world.await("it leads", SOON, () -> world.leader().filter(middle::equals).isPresent());
    serve(world, world.machines());
    long reigns = reigns(world);
    world.advance(LONG);
    assertThat(reigns(world)).isEqualTo(reigns);
  }

  /// Its messages arrive, but it receives none. It must not remain the leader.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_leader_that_cannot_hear_its_followers_is_replaced(EngineName engine) {
    World world = running(3, engine);
    Machine deaf = world.leader().orElseThrow();
    others(world, deaf).forEach(peer -> world.network().cut(new Link(peer.id(), deaf.id())));
    world.await("another leads", SOON, () -> world.leader().filter(deaf::equals).isEmpty());
    world.await("another leads", SOON, () -> world.leader().isPresent());
    serve(world, others(world, deaf));
  }

  private static World running(int size, EngineName engine) {
    World world = new World(1, size, Settings.TIGHT.withEngine(engine), false, List.of());
    world.start();
    world.await("all have applied everything", SOON, world::isConverged);
    serve(world, world.machines());
    return world;
  }

  /// Each of these nodes applies a command.
  private static void serve(World world, List<Machine> chosen) {
    List<CompletableFuture<Outcome<KvResult>>> outcomes = new ArrayList<>();
    for (Machine machine : chosen) {
      Command.Put put =
          new Command.Put(Bytes.utf8("served by"), Bytes.utf8(machine.id().toString()));
      outcomes.add(machine.node().orElseThrow().group().submit(put));
    }
    world.await("all serve", SOON, () -> outcomes.stream().allMatch(CompletableFuture::isDone));
    assertThat(outcomes).allMatch(outcome -> outcome.join() instanceof Outcome.Done);
  }

  /// The highest epoch with a leader. It grows with each election.
  private static long reigns(World world) {
    return world.leader().orElseThrow().node().orElseThrow().status().engine().epoch();
  }

  private static List<Machine> others(World world, Machine one) {
    List<Machine> others = new ArrayList<>(world.machines());
    others.remove(one);
    return others;
  }

  private static void cut(World world, Machine one, Machine other) {
    world.network().cut(new Link(one.id(), other.id()));
    world.network().cut(new Link(other.id(), one.id()));
  }
}
