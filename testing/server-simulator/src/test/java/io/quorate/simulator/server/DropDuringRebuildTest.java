package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The only holder of a keyspace rebuilds its disk, and waits until another member says that the
/// keyspace was dropped.
class DropDuringRebuildTest {
  private static final int HOLDER = 5;

  @AutoClose
  private final PlacedKeyspace keyspace =
      new PlacedKeyspace(1, EngineName.RAFT, List.of(new NodeId(HOLDER)));

  private final World world = keyspace.world;

  /// After a crash, a member may apply the creation and the drop in one step.
  @Test
  void a_member_records_the_drop_of_a_keyspace_that_it_has_never_listed() {
    SimulatedCluster cluster = keyspace.cluster;
    world.machine(2).losePower();
    world.advance(Duration.ofSeconds(5));
    long group =
        cluster.await(
            cluster.begin(
                cluster.server(1),
                client -> {
                  long created = client.createKeyspace("brief").group();
                  client.dropKeyspace("brief");
                  return created;
                }));

    world.machine(2).start();

    world.await(
        "DropsAreRecorded", PlacedKeyspace.LONG, () -> cluster.server(2).life().hasDropped(group));
    assertThat(cluster.server(2).life().hasDropped(keyspace.entry().group())).isFalse();
  }

  @Test
  void the_rebuild_ends_although_all_members_lose_power_just_after_the_drop() {
    Bytes key = Bytes.utf8("k");
    var _ = keyspace.cluster.await(keyspace.at(1, client -> client.put(key, key).orElseThrow()));
    Machine holder = world.machine(HOLDER);
    while (!holder.isRebuilding()) {
      holder.stop();
      holder.faults().damageDisk();
      holder.start();
    }
    world.advance(Duration.ofSeconds(10));
    assertThat(holder.isRebuilding()).isTrue();

    keyspace.submit(new KeyspaceCommand.Drop(PlacedKeyspace.NAME, OptionalLong.empty()));
    world.machines().forEach(Machine::losePower);
    world.machines().forEach(Machine::start);

    world.await("DamagedDisksAreRebuilt", PlacedKeyspace.LONG, () -> !holder.isRebuilding());
  }
}
