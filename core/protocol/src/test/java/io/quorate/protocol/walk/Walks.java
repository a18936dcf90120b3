package io.quorate.protocol.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.InvariantViolation;
import io.quorate.testsupport.Effort;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Many random walks.
public final class Walks {
  private static final int SHORT = 50;
  private static final int WALKS = Effort.seeds(15, SHORT, 2_000);
  private static final long FIRST = Effort.firstSeed(1);
  private static final int STEPS = 3000;

  /// Enough walks to find a rule that is deliberately wrong.
  private static final int WRONG_WITHIN = 200;

  private int leaderships;
  private long committed;
  private long reads;
  private long installed;
  private long changes;
  private long joint;
  private long readsByLease;
  private long quiescences;
  private long rebuilt;

  private Walks() {}

  /// Runs all walks, with new rules for each.
  public static Walks go(Supplier<Rules> protocol) {
    Walks walks = new Walks();
    for (long seed = FIRST; seed < FIRST + WALKS; seed++) {
      try {
        walks.go(seed, protocol.get());
      } catch (Throwable e) {
        throw new AssertionError("again with -Dquorate.seed=%d".formatted(seed), e);
      }
    }
    if (WALKS > SHORT) {
      System.out.printf(
          "%d walks, %d leaderships, %d committed, %d reads, %d snapshots installed, %d rebuilt,"
              + " %d changes, %d of them joint%n",
          WALKS,
          walks.leaderships,
          walks.committed,
          walks.reads,
          walks.installed,
          walks.rebuilt,
          walks.changes,
          walks.joint);
    }
    return walks;
  }

  /// Runs walks until an invariant is broken. The protocol under test is deliberately wrong.
  public static void findWhatIsWrongWith(Supplier<Rules> protocol) {
    for (long seed = FIRST; seed < FIRST + WRONG_WITHIN; seed++) {
      RandomWalk walk = new RandomWalk(seed, seed % 2 == 0 ? 3 : 5, protocol.get());
      try {
        walk.go(STEPS);
        walk.recover(Duration.ofSeconds(3));
      } catch (AssertionError | InvariantViolation e) {
        return;
      }
    }
    throw new AssertionError("nothing was found in %d walks".formatted(WRONG_WITHIN));
  }

  private void go(long seed, Rules rules) {
    RandomWalk walk = new RandomWalk(seed, seed % 2 == 0 ? 3 : 5, rules);
    walk.go(STEPS);
    if (rules.quiesces()) {
      walk.recover(Duration.ofSeconds(3));
      walk.go(STEPS / 10); // from where all are quiescent
    }
    walk.recover(Duration.ofSeconds(3));
    assertThat(walk.isSettled())
        .as("all agree after three seconds without faults:%n%s", walk)
        .isTrue();
    leaderships += rules.leaderships();
    committed += walk.decisions().committed();
    reads += walk.decisions().confirmedReads();
    readsByLease += walk.readsByLease();
    quiescences += walk.quiescences();
    installed += walk.installed();
    rebuilt += walk.rebuilt();
    List<Configuration> decided = walk.decisions().changes();
    changes += decided.size();
    joint += decided.stream().filter(Configuration::isJoint).count();
  }

  /// Checks that the walks contained the events that they are meant to test, if there were enough
  /// of them.
  public Walks haveSeenMuch() {
    if (WALKS >= SHORT) {
      assertThat(leaderships).as("leaderships").isGreaterThan(2 * WALKS);
      assertThat(committed).as("committed entries").isGreaterThan(10L * WALKS);
      assertThat(reads).as("confirmed reads").isGreaterThan(WALKS);
      assertThat(installed).as("snapshots installed").isGreaterThan(WALKS / 2);
      assertThat(changes).as("changes of members").isGreaterThan(WALKS);
    }
    return this;
  }

  public void haveReadByLease() {
    if (WALKS >= SHORT) {
      assertThat(readsByLease).as("reads by lease").isGreaterThan(WALKS);
      assertThat(leaderships).as("leaderships").isGreaterThan(WALKS);
    }
  }

  public void haveRebuilt() {
    if (WALKS >= SHORT) {
      assertThat(rebuilt)
          .as("servers that have come back without their disk")
          .isGreaterThan(WALKS / 5);
      assertThat(leaderships).as("leaderships").isGreaterThan(WALKS);
    }
  }

  public void haveBeenQuiescent() {
    if (WALKS >= SHORT) {
      assertThat(quiescences).as("servers that became quiescent").isGreaterThan(5L * WALKS);
      assertThat(leaderships).as("leaderships").isGreaterThan(WALKS);
    }
  }

  public void haveSeenJointConfigurations() {
    if (WALKS >= SHORT) {
      assertThat(joint).as("joint configurations").isGreaterThan(WALKS / 5);
    }
  }
}
