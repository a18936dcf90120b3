package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.RangeResult;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.event.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// How peers treat a node that restarts without its disk.
class WipedDiskTest {
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final Bytes KEY = Bytes.utf8("key");

  /// A known limit: peers know the disk of a node only if they have met the node. A peer that never
  /// has, because it was down or isolated, accepts the node without its disk as a new one. If this
  /// gives a majority, acknowledged writes are lost. Simulations therefore wipe only disks of nodes
  /// that all peers have met ([World#canReturnWithoutDisk]).
  @Test
  void a_peer_that_never_met_a_node_cannot_detect_that_it_lost_its_disk() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    Machine stranger = world.machine(1);
    Machine wiped = world.machine(2);
    Machine witness = world.machine(3);
    wiped.start();
    witness.start();
    world.await("one leads", SOON, () -> world.leader().isPresent());
    assertThat(put(world, witness)).isInstanceOf(Outcome.Done.class);
    assertThat(world.canReturnWithoutDisk(wiped)).isFalse();

    wiped.kill();
    wiped.loseDisk();
    witness.kill();
    stranger.start();
    wiped.start();
    world.await("one leads", SOON, () -> world.leader().isPresent());
    assertThat(read(world, stranger))
        .isInstanceOfSatisfying(
            KvResponse.Range.class, answer -> assertThat(answer.kvs()).isEmpty());
  }

  @Test
  void a_node_without_its_disk_is_rejected_by_peers_that_have_met_it() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.await("one leads", SOON, world::isConverged);
    Machine wiped = world.machine(2);
    assertThat(world.canReturnWithoutDisk(wiped)).isTrue();

    wiped.kill();
    wiped.loseDisk();
    wiped.start();
    world.advance(SOON);
    assertThat(wiped.node().orElseThrow().status().engine().leader()).isEmpty();
    assertThat(world.canReturnWithoutDisk(world.machine(1)))
        .as("not a second one of three")
        .isFalse();
  }

  @Test
  void a_link_that_was_cut_twice_must_be_restored_twice() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    Link link = new Link(world.machine(1).id(), world.machine(2).id());
    world.network().cut(link);
    world.network().cut(link);
    world.network().restore(link);
    world.start();
    world.advance(SOON);
    assertThat(world.canReturnWithoutDisk(world.machine(1))).as("met by all").isFalse();
    world.network().restore(link);
    world.advance(SOON);
    assertThat(world.canReturnWithoutDisk(world.machine(1))).as("met by all").isTrue();
  }

  private static Outcome<KvResult> put(World world, Machine machine) {
    CompletableFuture<Outcome<KvResult>> outcome =
        machine.node().orElseThrow().group().submit(new Command.Put(KEY, Bytes.utf8("value")));
    world.await("it is answered", SOON, outcome::isDone);
    return outcome.join();
  }

  private static RangeResult read(World world, Machine machine) {
    CompletableFuture<Outcome<RangeResult>> outcome =
        machine
            .node()
            .orElseThrow()
            .group()
            .query(Consistency.LINEARIZABLE, store -> store.range(new KvOperation.Range(KEY)));
    world.await("it is answered", SOON, outcome::isDone);
    return ((Outcome.Done<RangeResult>) outcome.join()).result();
  }
}
