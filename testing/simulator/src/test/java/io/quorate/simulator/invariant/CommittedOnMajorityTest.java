package io.quorate.simulator.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResult;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommittedOnMajorityTest {
  private static final Duration SOON = Duration.ofSeconds(3);

  /// The acknowledgement was correct when it was sent, and the leader cannot know better. If the
  /// entry is then on one disk only, the lost disk is the cause, not the protocol.
  private static long durable(World world, Machine machine) {
    return world.group().member(machine).durable().lastIndex();
  }

  @Test
  void a_lost_disk_counts_for_acknowledgements_in_flight() {
    World world = new World(1, 3, Settings.TIGHT, false, Invariants.all(Settings.TIGHT));
    world.start();
    world.await("all have applied everything", SOON, world::isConverged);
    Machine leader = world.leader().orElseThrow();
    List<Machine> others = new ArrayList<>(world.machines());
    others.remove(leader);
    Machine wiped = others.getFirst();
    others.getLast().kill();
    world
        .network()
        .setExtraDelay(new Link(wiped.id(), leader.id()), Duration.ofMillis(50).toNanos());

    Command.Put put = new Command.Put(Bytes.utf8("key"), Bytes.utf8("value"));
    CompletableFuture<Outcome<KvResult>> outcome = leader.node().orElseThrow().group().submit(put);
    world.advance(Duration.ofMillis(10));
    assertThat(durable(world, wiped)).isEqualTo(durable(world, leader));
    assertThat(outcome).isNotDone();
    wiped.kill();
    wiped.loseDisk();
    wiped.start();
    world.await("the acknowledgement arrives", SOON, outcome::isDone);
    assertThat(outcome.join()).isInstanceOf(Outcome.Done.class);
  }
}
