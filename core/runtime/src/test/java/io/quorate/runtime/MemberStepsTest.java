package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Every step between any two configurations of five nodes.
class MemberStepsTest {
  private static final List<NodeId> NODES =
      LongStream.rangeClosed(1, 5).mapToObj(NodeId::new).toList();

  @Test
  void every_step_is_safe_and_gets_closer_to_the_wanted_members() {
    List<Configuration> all = new ArrayList<>();
    for (int voters = 1; voters < 1 << NODES.size(); voters++) {
      for (int learners = 0; learners < 1 << NODES.size(); learners++) {
        if ((voters & learners) == 0) {
          all.add(Configuration.of(subset(voters)).withLearners(subset(learners)));
        }
      }
    }
    assertThat(all).hasSize(211);
    all.forEach(current -> all.forEach(wanted -> check(current, wanted)));
  }

  private static void check(Configuration current, Configuration wanted) {
    List<Configuration> steps = MemberSteps.next(current, wanted);
    BiConsumer<String, Boolean> require =
        (rule, holds) -> {
          if (!holds) {
            throw new AssertionError(
                "%s: from %s to %s by %s".formatted(rule, current, wanted, steps));
          }
        };
    require.accept("only the goal has no step", steps.isEmpty() == current.equals(wanted));
    Set<NodeId> promotable = new TreeSet<>();
    for (Configuration step : steps) {
      List<NodeId> promoted = MemberSteps.minus(step.voters(), current.voters());
      promotable.addAll(promoted);
      require.accept("a step changes something", !step.equals(current) && !step.isJoint());
      require.accept("a new voter was a learner", current.learners().containsAll(promoted));
      require.accept("one new voter at a time", promoted.size() <= 1);
      require.accept(
          "the number of voters is between the two",
          isBetween(each -> each.voters().size(), current, step, wanted));
      require.accept(
          "fewer voters only at the end",
          step.voters().size() >= current.voters().size() || step.equals(wanted));
      require.accept(
          "two voters that should be more do not depend on a new one",
          current.voters().size() != 2
              || wanted.voters().size() <= 2
              || step.voters().containsAll(current.voters()));
      for (NodeId node : NODES) {
        require.accept(
            "no node moves away from its role",
            isBetween(each -> rank(each, node), current, step, wanted));
      }
    }
    require.accept(
        "no learner waits for another one",
        promotable.isEmpty()
            || promotable.containsAll(MemberSteps.minus(wanted.voters(), current.voters())));
  }

  private static boolean isBetween(
      ToIntFunction<Configuration> measure,
      Configuration from,
      Configuration step,
      Configuration to) {
    int value = measure.applyAsInt(step);
    return (value - measure.applyAsInt(from)) * (measure.applyAsInt(to) - value) >= 0;
  }

  private static int rank(Configuration configuration, NodeId node) {
    return configuration.isVoter(node) ? 2 : configuration.isMember(node) ? 1 : 0;
  }

  private static List<NodeId> subset(int bits) {
    return NODES.stream().filter(node -> (bits >> NODES.indexOf(node) & 1) == 1).toList();
  }
}
