package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.runtime.HeldChange;
import io.quorate.runtime.Outcome;
import io.quorate.store.FileHealth;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// No change of the members takes away the last good copy of a value.
@ParameterizedClass
@EnumSource(EngineName.class)
class LastCopyTest {
  private static final String DAMAGED = "the remaining copies are damaged";
  private static final String UNCHECKED = "the remaining copies are not confirmed";
  private static final String VALUE = value(20);

  @Parameter private EngineName engine;
  private World world;
  private Machine leader;
  private Machine second;
  private Machine third;

  @BeforeEach
  void fill() {
    fill(3);
  }

  private void fill(int nodes) {
    world = new World(1, nodes, Settings.TIGHT.withEngine(engine), false, List.of());
    world.start();
    await(world::isConverged);
    for (int i = 0; i < 200; i++) {
      Puts.put(world, "key" + i, value(i));
    }
    world.advance(Duration.ofSeconds(1));
    leader = world.leader().orElseThrow();
    List<Machine> followers = world.machines().stream().filter(each -> each != leader).toList();
    second = followers.getFirst();
    third = followers.get(1);
  }

  @AfterEach
  void discard() {
    world.discard();
  }

  @Test
  void damage_that_nobody_has_noticed_is_repaired_before_a_voter_becomes_the_only_one() {
    var _ = second.disk().damageText(VALUE);

    assertThat(change(second)).contains(DAMAGED);

    await(() -> change(second).isEmpty());
    second.kill();
    second.start();
    assertThat(replica(second).isReadable()).isTrue();
  }

  @Test
  void damage_that_is_found_after_the_check_holds_the_change() {
    await(() -> objection(second).isEmpty());
    damageBeyondRepair(second);

    assertThat(change(second)).contains(DAMAGED);
    assertThat(replica(leader).anyGroup().heldChange())
        .map(HeldChange::remaining)
        .contains(List.of(second.id()));

    world.advance(Duration.ofSeconds(1));
    assertThat(replica(leader).anyGroup().heldChange()).isEmpty();
  }

  @Test
  void the_change_reads_the_files_again_if_its_check_has_not_just_done_so() {
    await(() -> objection(second).isEmpty());
    await(() -> !replica(second).anyGroup().isVerifyingCopy());
    var _ = second.disk().damageText(VALUE);

    assertThat(objection(second)).as("a check takes the earlier read").isEmpty();
    assertThat(change(second)).contains(DAMAGED);
  }

  @Test
  void two_voters_with_the_same_unnoticed_damage_are_repaired_before_the_third_leaves() {
    Stream.of(leader, second).forEach(each -> each.disk().damageText(VALUE));

    assertThat(change(leader, second)).contains(DAMAGED);

    await(() -> change(leader, second).isEmpty());
    third.kill();
    await(() -> replica(leader).isReadable() && replica(second).isReadable());
    assertThat(health(leader).lostKeys()).isEmpty();
  }

  @Test
  void two_voters_read_nothing_before_a_member_that_is_down_leaves() {
    third.kill();
    world.advance(Duration.ofSeconds(2));

    assertThat(change(leader, second)).isEmpty();
    assertThat(replica(leader).anyGroup().isVerifyingCopy()).isFalse();
  }

  @Test
  void two_voters_of_an_idle_group_read_their_files() {
    world.advance(Duration.ofSeconds(30));
    Stream.of(leader, second).forEach(each -> each.disk().damageText(VALUE));

    assertThat(change(leader, second)).contains(DAMAGED);
  }

  @Test
  void three_voters_that_know_of_no_damage_read_nothing() {
    world.discard();
    fill(4);

    assertThat(change(leader, second, third)).isEmpty();
    assertThat(replica(third).anyGroup().isVerifyingCopy()).isFalse();
  }

  @Test
  void one_intact_voter_is_enough() {
    damageBeyondRepair(second);

    await(() -> change(second, third).isEmpty());
  }

  @Test
  void a_silent_voter_does_not_hold_a_change_that_another_one_confirms() {
    second.kill();

    assertThat(objection(leader, second)).isEmpty();
  }

  /// The leader may have found the damage before a restart.
  @Test
  void a_voter_beside_a_damaged_one_reads_its_files_before_the_last_good_copy_leaves() {
    world.discard();
    fill(4);
    damageBeyondRepair(second);
    Stream.of(leader, third).forEach(each -> each.disk().damageText(VALUE));

    assertThat(change(leader, second, third)).contains(DAMAGED);

    await(() -> change(leader, second, third).isEmpty());
    world.machines().stream()
        .filter(each -> !List.of(leader, second, third).contains(each))
        .forEach(Machine::kill);
    assertThat(List.of(leader, third)).anyMatch(each -> replica(each).isReadable());
    await(() -> replica(leader).isReadable());
    assertThat(health(leader).lostKeys()).isEmpty();
  }

  @Test
  void a_voter_that_does_not_answer_is_no_intact_copy() {
    damageBeyondRepair(second);
    third.kill();

    assertThat(change(second, third)).contains(UNCHECKED);
  }

  @Test
  void a_voter_that_lags_is_no_intact_copy() {
    third.disk().fill();
    for (int i = 0; i < 200; i++) {
      Puts.put(world, "later" + i, value(1000 + i));
    }
    damageBeyondRepair(second);

    assertThat(replica(third).status().engine().commitIndex())
        .isLessThan(replica(leader).status().engine().commitIndex());
    assertThat(change(second, third)).contains(UNCHECKED);
  }

  @Test
  void a_former_member_cannot_become_the_only_voter_at_once() {
    assertThat(change(leader, second)).isEmpty();

    assertThat(change(third)).contains("LEARNER_BEHIND");
  }

  @Test
  void values_that_all_members_have_lost_hold_no_change() {
    world.machines().forEach(each -> each.disk().damageText(VALUE));

    assertThat(change(second)).contains(DAMAGED);

    await(() -> change(second).isEmpty());
    assertThat(health(second).lostKeys()).isNotEmpty();
  }

  @Test
  void a_value_that_the_only_voter_and_its_learner_have_lost_does_not_keep_the_learner() {
    Configuration withLearner = voters(leader).withLearners(List.of(second.id()));
    await(() -> change(withLearner).isEmpty());
    Stream.of(leader, second).forEach(each -> each.disk().damageText(VALUE));
    assertThat(replica(leader).isReadable()).isFalse();

    await(() -> change(leader).isEmpty());
  }

  @Test
  void a_removal_can_be_forced_through_any_node_for_a_short_time() {
    damageBeyondRepair(second);
    force(leader);
    assertThat(objection(second)).as("only one of two is forced").contains(DAMAGED);
    force(leader, third);
    assertThat(objection(second)).isEmpty();

    world.advance(Duration.ofSeconds(1));
    assertThat(objection(second)).contains(DAMAGED);
  }

  private static String value(int number) {
    return "#%d#%s".formatted(number, "-".repeat(150));
  }

  /// The member finds the damage, and has no space to replace the file.
  private void damageBeyondRepair(Machine machine) {
    machine.disk().fill();
    var _ = machine.disk().damageText(VALUE);
    assertThat(replica(machine).isReadable()).isFalse();
  }

  private void force(Machine... leaving) {
    for (Machine each : leaving) {
      second.node().orElseThrow().forceRemoval(each.id(), OptionalLong.empty());
    }
    world.advance(Duration.ofMillis(20));
  }

  /// Asks through a follower.
  private Optional<String> objection(Machine... voters) {
    KvReplica asked = replica(third);
    long basis = replica(leader).status().engine().commitIndex();
    return result(asked, asked.anyGroup().objectionTo(voters(voters), basis, false));
  }

  private Optional<String> change(Machine... voters) {
    return change(voters(voters));
  }

  private Optional<String> change(Configuration target) {
    await(() -> world.leader().isPresent());
    KvReplica leading = replica(world.leader().orElseThrow());
    long basis = leading.status().engine().commitIndex();
    return result(leading, leading.anyGroup().changeMembers(target, basis, false));
  }

  private Optional<String> result(
      KvReplica asked, CompletableFuture<Outcome<Optional<Reason>>> request) {
    await(request::isDone);
    Optional<HeldChange> held = asked.anyGroup().heldChange();
    return request
        .join()
        .orElseThrow()
        .map(reason ->
            held.filter(_ -> reason == Reason.QUORUM_AT_RISK)
                .map(change -> change.isDamaged() ? DAMAGED : UNCHECKED)
                .orElse(reason.name()));
  }

  private static Configuration voters(Machine... machines) {
    return Configuration.of(Stream.of(machines).map(Machine::id).toList());
  }

  private KvReplica replica(Machine machine) {
    return world.group().member(machine).replica().orElseThrow();
  }

  private FileHealth health(Machine machine) {
    return replica(machine).group().replica().health();
  }

  private void await(BooleanSupplier condition) {
    world.await("TheGroupGoesOn", Duration.ofSeconds(60), condition);
  }
}
