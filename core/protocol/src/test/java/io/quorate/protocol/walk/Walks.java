package io.quorate.protocol.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Configuration;
import io.quorate.testsupport.Effort;
import io.quorate.testsupport.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Many random walks.
public final class Walks {
  private static final int SHORT = 50;
  private static final Seeds SEEDS = Seeds.of(15, SHORT, 3);
  private static final long FIRST = Effort.firstSeed(1);
  private static final int STEPS = 3000;

  /// Enough walks to find a rule that is deliberately wrong.
  private static final int WRONG_WITHIN = 200;

  private long walks;
  private long leaderships;
  private long committed;
  private long reads;
  private long installed;
  private long logReads;
  private long changes;
  private long joint;
  private long readsByLease;
  private long quiescences;
  private long rebuilt;

  private Walks() {}

  /// Runs all walks, with new rules for each.
  public static Walks go(Supplier<Rules> protocol) {
    Walks all = new Walks();
    all.walks = SEEDS.forEach(seed -> all.go(seed, protocol.get()));
    return all;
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
    count(walk, rules);
  }

  private synchronized void count(RandomWalk walk, Rules rules) {
    leaderships += rules.leaderships();
    committed += walk.decisions().committed();
    reads += walk.decisions().confirmedReads();
    readsByLease += walk.readsByLease();
    quiescences += walk.quiescences();
    installed += walk.installed();
    logReads += walk.logReads();
    rebuilt += walk.rebuilt();
    List<Configuration> decided = walk.decisions().changes();
    changes += decided.size();
    joint += decided.stream().filter(Configuration::isJoint).count();
  }

  /// Checks that the walks contained the events that they are meant to test, if there were enough
  /// of them.
  public Walks haveSeenMuch() {
    if (walks >= SHORT) {
      assertThat(leaderships).as("leaderships").isGreaterThan(2 * walks);
      assertThat(committed).as("committed entries").isGreaterThan(10L * walks);
      assertThat(reads).as("confirmed reads").isGreaterThan(walks);
      assertThat(installed).as("snapshots installed").isGreaterThan(walks / 2);
      assertThat(logReads).as("reads of evicted entries").isGreaterThan(walks / 2);
      assertThat(changes).as("changes of members").isGreaterThan(walks);
    }
    return this;
  }

  public void haveReadByLease() {
    if (walks >= SHORT) {
      assertThat(readsByLease).as("reads by lease").isGreaterThan(walks);
      assertThat(leaderships).as("leaderships").isGreaterThan(walks);
    }
  }

  public void haveRebuilt() {
    if (walks >= SHORT) {
      assertThat(rebuilt)
          .as("servers that have come back without their disk")
          .isGreaterThan(walks / 5);
      assertThat(leaderships).as("leaderships").isGreaterThan(walks);
    }
  }

  public void haveBeenQuiescent() {
    if (walks >= SHORT) {
      assertThat(quiescences).as("servers that became quiescent").isGreaterThan(5L * walks);
      assertThat(leaderships).as("leaderships").isGreaterThan(walks);
    }
  }

  public void haveSeenJointConfigurations() {
    if (walks >= SHORT) {
      assertThat(joint).as("joint configurations").isGreaterThan(walks / 5);
    }
  }
}
