package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.HashResult;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.store.KvGroup;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Damage of bytes on a disk.
class DamageTest {
  private static final int VALUES = 300;

  /// A byte that is altered twice could get its old value. The node would then start, although it
  /// has reported damage before.
  @Test
  void damage_is_never_undone_by_further_damage() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.advance(Duration.ofSeconds(1));
    Machine machine = world.machine(1);
    machine.stop();
    for (int i = 0; i < 300; i++) {
      machine.faults().damageDisk();
    }
    List<String> damaged =
        world.trace().events().stream()
            .map(TraceEvent::text)
            .filter(text -> text.endsWith("is damaged"))
            .toList();
    assertThat(damaged).hasSizeGreaterThan(200).doesNotHaveDuplicates();
  }

  @Test
  void exits_after_failed_syncs_are_not_taken_for_damage_that_is_found_again() {
    World world = withValues();
    Machine machine = world.machine(1);
    for (int i = 0; i < 5; i++) {
      machine.faults().damageValue();
      machine.disk().failNextSync();
      while (machine.node().isPresent()) {
        Puts.put(world, "key", "value");
      }
      machine.start();
    }
    assertThat(machine.isHealthy()).isTrue();
  }

  private static World withValues() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.await("ReplicasCatchUp", Duration.ofSeconds(10), world::isConverged);
    for (int i = 0; i < 300; i++) {
      Puts.put(world, "key" + i, "value " + i);
    }
    return world;
  }

  /// A node rejoins only through leaders whose version it knows, and versions are exchanged once
  /// for each connection.
  @Test
  void a_disk_is_rebuilt_although_messages_were_lost_when_its_node_connected() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.advance(Duration.ofSeconds(1));
    Machine machine = world.machine(1);
    machine.stop();
    machine.faults().damageDisk();
    world.network().setConditions(new NetworkConditions(1, 0, 0, 0, 50, 300, true));
    machine.start();
    assertThat(machine.isRebuilding()).isTrue();
    world.advance(Duration.ofSeconds(1));
    world.network().setConditions(NetworkConditions.NORMAL);
    world.await("the disk is rebuilt", Duration.ofSeconds(10), () -> !machine.isRebuilding());
  }

  /// A server without other members cannot always answer with a value that it has lost.
  @Test
  void the_only_copy_of_a_group_is_no_intact_one() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    assertThat(world.hasIntactCopyWithout(world.machine(1))).isTrue();
    var _ = world.create(EngineName.RAFT, 1, List.of());
    world.advance(Duration.ofSeconds(1));
    assertThat(world.hasIntactCopyWithout(world.machine(1))).isFalse();
    assertThat(world.hasIntactCopyWithout(world.machine(2))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_voter_is_no_intact_copy_of_values_that_it_has_missed(EngineName engine) {
    World world = worldWhereThirdMissesValues(engine);
    assertThat(world.hasIntactCopyWithout(world.machine(1))).isTrue();
    loseLog(world.machine(1));
    assertThat(world.hasIntactCopyWithout(world.machine(2))).isFalse();

    world.machine(3).start();
    world.advance(Duration.ofSeconds(5));
    assertThat(world.hasIntactCopyWithout(world.machine(2))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_member_that_rebuilds_its_log_supplies_the_last_copy_of_a_value(EngineName engine) {
    World world = worldWhereThirdMissesValues(engine);
    loseLog(world.machine(1));
    world.machine(2).stop();
    var _ = world.machine(2).disk().damageText("value 100");
    assertThat(world.machine(2).disk().hasDamagedValues()).isTrue();

    world.machines().forEach(Machine::start);
    world.await(
        "the damage is repaired",
        Duration.ofSeconds(20),
        () -> world.rebuilding().isEmpty() && world.isConverged() && world.group().isIntact());
  }

  private static World worldWhereThirdMissesValues(EngineName engine) {
    World world = new World(1, 3, Settings.TIGHT.withEngine(engine), false, List.of());
    world.start();
    world.await("ReplicasCatchUp", Duration.ofSeconds(3), world::isConverged);
    world.machine(3).stop();
    world.advance(Duration.ofSeconds(3));
    putValues(world);
    return world;
  }

  /// Leaves the machine stopped, with intact snapshots and state files.
  private static void loseLog(Machine machine) {
    machine.stop();
    machine.disk().damageFiles(file -> file.endsWith(".wal"));
    machine.start();
    assertThat(machine.hasRebuiltLog()).isTrue();
    machine.stop();
  }

  /// The others have damage, too, but one of them is intact.
  @Test
  void damaged_values_are_fetched_from_the_peers() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.await("ReplicasCatchUp", Duration.ofSeconds(3), world::isConverged);
    for (int i = 0; i < 400; i++) {
      Puts.put(world, "key " + i % 100, "value " + i);
    }
    for (int i = 0; i < 20; i++) {
      world.machine(1).faults().damageValue();
      world.machine(2).faults().damageValue();
    }
    assertThat(world.group().isIntact()).isFalse();
    world.await(
        "the damage is repaired",
        Duration.ofSeconds(10),
        () -> world.isConverged() && world.group().isIntact());
  }

  /// A cache hides damage until later writes displace its pages.
  @Test
  void the_comparison_of_idle_replicas_waits_for_the_repair_of_damage_that_it_finds() {
    List<HashResult> compared = new ArrayList<>();
    Observer comparison =
        new Observer() {
          @Override
          public void onIdle(Map<Member, HashResult> hashes) {
            compared.addAll(hashes.values());
          }
        };
    World world = new World(1, 3, Settings.TIGHT, false, List.of(comparison));
    world.start();
    world.await("ReplicasCatchUp", Duration.ofSeconds(3), world::isConverged);
    for (int i = 0; i < VALUES; i++) {
      Puts.put(world, "key " + i, "value " + i);
    }
    world.advance(Duration.ofSeconds(3));
    damageMostValues(world, 1);
    Duration damagedAt = world.time();

    world.awaitIdle(world.group(), Duration.ofSeconds(10));

    assertThat(world.time()).isGreaterThan(damagedAt);
    assertThat(compared).hasSize(3).containsOnly(compared.getFirst());
  }

  /// Nobody has most values. Each member has to be sure of that, which takes some seconds, but not
  /// for each page.
  @Test
  void commands_wait_for_seconds_if_many_pages_are_damaged_on_all_members() {
    World world = worldWithValues();
    damageMostValues(world, 1, 2, 3);
    compareValues(world);
    world.await("commands are executed", Duration.ofSeconds(10), () -> isExecuting(world));
  }

  /// Meanwhile the others ask less and less often.
  @SlowTest
  @Test
  void a_command_gets_the_value_of_a_member_that_was_away_for_long() {
    World world = worldWithValues();
    world.machine(3).stop();
    damageMostValues(world, 1, 2);
    assertThat(world.group().isIntact()).isFalse(); // finds the damage
    world.advance(Duration.ofSeconds(95));
    world.machine(3).start();
    world.advance(Duration.ofMillis(100));
    compareValues(world);
    assertThat(isExecuting(world)).isFalse();
    world.await("commands are executed", Duration.ofSeconds(5), () -> isExecuting(world));
  }

  @Test
  void a_member_that_has_lost_both_copies_of_its_keys_fetches_the_state() {
    World world = worldWithValues();
    Machine damaged = world.machine(3);
    damaged.stop();
    damaged.disk().destroyKeys();
    damaged.start();
    world.await("it rebuilds its disk", Duration.ofSeconds(3), damaged::isRebuilding);
    world.await(
        "it is intact",
        Duration.ofSeconds(10),
        () -> !damaged.isRebuilding() && world.isConverged() && world.group().isIntact());
  }

  private static World worldWithValues() {
    World world = new World(1, 3, Settings.TIGHT, false, List.of());
    world.start();
    world.await("ReplicasCatchUp", Duration.ofSeconds(3), world::isConverged);
    putValues(world);
    return world;
  }

  private static void putValues(World world) {
    for (int i = 0; i < VALUES; i++) {
      Puts.put(world, "key " + i, "value " + i);
    }
    world.advance(Duration.ofSeconds(3));
  }

  private static void damageMostValues(World world, int... machines) {
    for (int machine : machines) {
      for (int i = 0; i < 300; i++) {
        world.machine(machine).faults().damageValue();
      }
    }
  }

  /// Submits commands that need some of the values.
  private static void compareValues(World world) {
    for (int i = 0; i < VALUES; i += 7) {
      Bytes key = Bytes.utf8("key " + i);
      Bytes value = Bytes.utf8("value " + i);
      Compare compare = new Compare(key, Compare.Relation.EQUAL, new Compare.Operand.Value(value));
      Command.Put put = new Command.Put(key, Bytes.EMPTY);
      group(world).submit(new Command.Txn(List.of(compare), List.of(put), List.of()));
    }
    world.advance(Duration.ofMillis(100));
  }

  private static KvGroup group(World world) {
    return world.leader().flatMap(Machine::node).orElseThrow().group();
  }

  private static boolean isExecuting(World world) {
    return group(world).group().status().lagEntries() == 0;
  }

  /// The peers do not notice that the process has ended, and the next one sends them messages.
  @Test
  void a_quiescent_group_replaces_a_leader_that_rebuilds_its_disk() {
    Settings tight = Settings.TIGHT;
    Settings quiescent =
        new Settings(tight.engine(), tight.quorums(), tight.times(), tight.sizes(), 0, true);
    World world = new World(1, 3, quiescent, false, List.of());
    world.start();
    world.advance(Duration.ofSeconds(5));
    Machine leader = world.leader().orElseThrow();
    leader.losePower();
    for (int i = 0; i < 5; i++) {
      leader.faults().damageDisk();
    }
    leader.start();
    assertThat(leader.isRebuilding()).isTrue();
    world.await("the disk is rebuilt", Duration.ofSeconds(10), () -> !leader.isRebuilding());
  }

  /// The third has no quorum without them, so it can take no later snapshot than it has.
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void two_members_with_damaged_snapshots_start_again_after_a_power_failure(EngineName engine) {
    World world = new World(1, 3, Settings.TIGHT.withEngine(engine), false, List.of());
    world.start();
    world.await("ReplicasCatchUp", Duration.ofSeconds(3), world::isConverged);
    for (int i = 0; i < 392; i++) {
      Puts.put(world, "key " + i, "value " + i);
    }
    world.advance(Duration.ofSeconds(3));
    world.machine(3).stop();
    world.machine(3).start();
    world.advance(Duration.ofSeconds(57)); // the others check their files, and take snapshots
    List<Machine> machines = List.of(world.machine(1), world.machine(2), world.machine(3));
    machines.forEach(Machine::losePower);
    world.machine(1).disk().damageSnapshots(world.group());
    world.machine(2).disk().damageSnapshots(world.group());
    machines.forEach(Machine::start);
    assertThat(machines).filteredOn(Machine::isRebuilding).hasSize(2);
    world.await(
        "the disks are rebuilt",
        Duration.ofSeconds(10),
        () -> machines.stream().noneMatch(Machine::isRebuilding) && world.isConverged());
  }

  /// No member runs, and each has the snapshot that another one needs.
  @Test
  void members_that_rebuild_their_disks_send_each_other_their_intact_snapshots() {
    World world = worldWithValues();
    ReplicatedGroup other = world.create(EngineName.RAFT, 3, List.of());
    world.advance(Duration.ofSeconds(1));
    for (int i = 0; i < VALUES; i++) {
      Command.Put put = new Command.Put(Bytes.utf8("key " + i), Bytes.utf8("value " + i));
      var outcome = other.leader().flatMap(Member::replica).orElseThrow().group().submit(put);
      world.await("the put is done", Duration.ofSeconds(3), outcome::isDone);
    }
    world.machines().forEach(Machine::losePower);
    world.machine(1).disk().damageSnapshots(world.group());
    world.machine(2).disk().damageSnapshots(world.group());
    world.machine(3).disk().damageSnapshots(other);
    world.machines().forEach(Machine::start);
    assertThat(world.rebuilding()).hasSize(3);
    world.await(
        "the disks are rebuilt",
        Duration.ofSeconds(10),
        () -> world.rebuilding().isEmpty() && world.isConverged());
  }
}
