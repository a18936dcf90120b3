package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.NodeId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Moves the first of two groups between real nodes, each of which has a driver for it.
@Timeout(90)
class MemberDriverTest {
  @TempDir private Path folder;
  private final Map<Integer, MemberDriver> drivers = new HashMap<>();

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_group_leaves_its_leader_and_the_successor_completes_the_move(EngineName engine) {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1, engine)) {
      nodes.found(1, 2);
      nodes.write(1, "a");
      nodes.lead(1, 1);
      nodes.join(3, 1, 2, 4);
      nodes.join(4, 1, 2, 3);
      MemberDriver.Goal goal = _ -> voters(3, 4);
      assertThat(driver(nodes, 3).hasReached(current -> current)).as("unknown members").isFalse();
      LiveMembersTest.await(() -> {
        advance(nodes, goal, 1, 2, 3, 4);
        return driver(nodes, 3).hasReached(goal);
      });
      assertThat(nodes.read(4, 1)).containsExactly("a");
      assertThat(nodes.group(1, 2).status().engine().configuration()).isEqualTo(voters(1, 2));
    }
  }

  @Test
  void a_learner_that_is_down_does_not_delay_another_one() {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1);
      nodes.join(3, 1);
      LiveMembersTest.await(() -> {
        advance(nodes, _ -> voters(1, 2, 3), 1);
        return nodes.members(1).getFirst().equals("{1,3}+{2}");
      });
    }
  }

  @Test
  void a_voter_is_not_swapped_for_a_learner_that_has_caught_up_and_stopped() {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1, 2, 3);
      nodes.join(4, 1, 2, 3);
      Configuration withLearner = voters(1, 2, 3).withLearners(List.of(new NodeId(4)));
      LiveMembersTest.await(() -> {
        advance(nodes, _ -> withLearner, 1, 2, 3);
        return driver(nodes, 1).hasReached(_ -> withLearner)
            && objection(nodes, voters(4)).isEmpty();
      });
      nodes.stop(4);
      LiveMembersTest.await(() -> objection(nodes, voters(4)).isPresent());
      for (int attempt = 0; attempt < 10; attempt++) {
        advance(nodes, _ -> voters(1, 2, 4), 1, 2, 3);
        nodes.read(1, 1);
      }
      assertThat(nodes.members(1)).startsWith("{1,2,3}+{4}");
    }
  }

  @Test
  void a_step_for_an_outdated_goal_is_not_proposed() {
    AtomicInteger reads = new AtomicInteger();
    MemberDriver.Goal outdated =
        new MemberDriver.Goal() {
          @Override
          public Configuration wantedFor(Configuration current) {
            return voters(1, 2);
          }

          @Override
          public void readAgain(Consumer<Optional<MemberDriver.Goal>> reply) {
            reply.accept(
                reads.incrementAndGet() == 1 ? Optional.empty() : Optional.of(_ -> voters(1)));
          }
        };
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      nodes.found(1);
      LiveMembersTest.await(() -> {
        advance(nodes, outdated, 1);
        return reads.get() >= 3;
      });
      assertThat(nodes.members(1)).containsExactly("{1}");
    }
  }

  /// Waits for an answer that depends only on the voters of the target.
  private static Optional<Reason> objection(EmbeddedNodes nodes, Configuration target) {
    while (true) {
      if (nodes.group(1, 1).objectionTo(target, Long.MAX_VALUE, true).join()
              instanceof Outcome.Done(var objection, _)
          && objection.stream()
              .allMatch(List.of(Reason.LEARNER_BEHIND, Reason.QUORUM_AT_RISK)::contains)) {
        return objection;
      }
      nodes.read(1, 1);
    }
  }

  private void advance(EmbeddedNodes nodes, MemberDriver.Goal goal, int... numbers) {
    for (int number : numbers) {
      MemberDriver driver = driver(nodes, number);
      nodes.node(number).handle().loop().execute(() -> driver.advance(goal));
    }
  }

  private MemberDriver driver(EmbeddedNodes nodes, int number) {
    return drivers.computeIfAbsent(number, _ -> new MemberDriver(nodes.group(number, 1)));
  }

  private static Configuration voters(long... numbers) {
    return Configuration.of(LongStream.of(numbers).mapToObj(NodeId::new).toList());
  }
}
