package io.quorate.jta.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.jta.commit.Faults.Fault;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.SlowTest;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Faults at every step of a commit and of the recovery after it, one by one and in pairs.
class CrashTest {
  private static final Set<Fault> FAULTS = EnumSet.complementOf(EnumSet.of(Fault.NONE));

  private static final Logger LOG = Logger.getLogger(CrashTest.class.getPackageName());

  private int runs;

  @BeforeAll
  static void expectFaults() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void logAgain() {
    LOG.setLevel(null);
  }

  @Test
  void without_faults_a_transaction_is_committed() {
    World world = new World(3, false, new TreeMap<>());

    assertEquals(World.Told.COMMITTED, world.told());
    assertEquals("", world.violation());
  }

  @Test
  void the_caller_learns_that_a_failover_has_lost_a_prepared_branch() {
    int commit = new World(2, false, new TreeMap<>()).faults().steps().indexOf("commit db0");

    World world = new World(2, false, new TreeMap<>(Map.of(commit, Fault.FAILOVER)));

    assertEquals(World.Told.DAMAGED, world.told(), world::toString);
  }

  @ParameterizedTest
  @MethodSource("fewDatabases")
  void two_faults_leave_no_transaction_half_done(int databases, boolean knowsWriters) {
    enumerate(databases, knowsWriters, new TreeMap<>(), 0, 2);

    assertTrue(runs > 1000, () -> "only " + runs + " runs");
  }

  @SlowTest
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void two_faults_leave_no_transaction_over_three_databases_half_done(boolean knowsWriters) {
    two_faults_leave_no_transaction_half_done(3, knowsWriters);
  }

  /// Such as a notification, or a change of a foreign table.
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void an_effect_that_does_not_count_as_a_write_never_survives_a_rollback_nor_is_lost_in_silence(
      int databases) {
    int steps = new World(databases, true, true, new TreeMap<>()).faults().steps().size();
    for (int step = 0; step < steps; step++) {
      for (Fault fault : FAULTS) {
        World world = new World(databases, true, true, new TreeMap<>(Map.of(step, fault)));
        boolean hasEffect = world.states().getFirst() == SimulatedDatabase.State.COMMITTED;
        assertTrue(
            world.told() != (hasEffect ? World.Told.ROLLED_BACK : World.Told.COMMITTED),
            world::toString);
      }
    }
  }

  static List<Arguments> fewDatabases() {
    return Effort.cases(
        1, List.of(Arguments.of(1, false), Arguments.of(2, false), Arguments.of(2, true)));
  }

  /// Each fault at each step from `first` on, and then further faults after it.
  private void enumerate(
      int databases, boolean knowsWriters, TreeMap<Integer, Fault> faults, int first, int more) {
    World world = new World(databases, knowsWriters, faults);
    runs++;
    assertEquals("", world.violation(), world::toString);
    if (more == 0) {
      return;
    }
    int steps = world.faults().steps().size();
    for (int step = first; step < steps; step++) {
      for (Fault fault : FAULTS) {
        faults.put(step, fault);
        enumerate(databases, knowsWriters, faults, step + 1, more - 1);
        faults.remove(step);
      }
    }
  }
}
