package io.quorate.simulator.world;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/// A group moves while node 4 is down, and then node 3 stops, too. Nodes 1 and 2 are a majority of
/// the voters before the move, and must stay one.
public final class StoppedLearner {
  private static final Rule RULE = new Rule("MovesKeepTheMajority");
  private static final Duration SETTLING = Duration.ofSeconds(2);

  public enum Story {
    /// From `{1,2}` to `{1,3,4}`.
    TWO_VOTERS,

    /// From `{1,2,3}` to `{1,2,3,4}`, after node 4 has caught up as a learner.
    CAUGHT_UP
  }

  private StoppedLearner() {}

  /// @throws Violation if the group loses its majority
  public static void run(long seed, EngineName engine, Story story) {
    World world =
        new World(seed, 5, Settings.TIGHT.withEngine(engine).withAgeOf(seed), false, List.of());
    try {
      world.start();
      ReplicatedGroup group = world.create(engine, story == Story.TWO_VOTERS ? 2 : 3, List.of());
      if (story == Story.CAUGHT_UP) {
        world.move(voters(1, 2, 3).withLearners(List.of(new NodeId(4))));
      }
      world.advance(SETTLING);
      world.machine(4).kill();
      world.advance(SETTLING);
      world.move(story == Story.TWO_VOTERS ? voters(1, 3, 4) : voters(1, 2, 3, 4));
      world.advance(SETTLING);
      world.machine(3).kill();
      world.advance(SETTLING);
      Configuration reached = group.member(world.machine(1)).status().orElseThrow().configuration();
      RULE.require(
          reached.equals(voters(1, 2, 3).withLearners(List.of(new NodeId(4)))),
          "the members are %s",
          reached);
    } finally {
      world.discard();
    }
  }

  private static Configuration voters(long... numbers) {
    return Configuration.of(LongStream.of(numbers).mapToObj(NodeId::new).toList());
  }
}
