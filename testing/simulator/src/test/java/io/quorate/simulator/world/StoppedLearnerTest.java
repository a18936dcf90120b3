package io.quorate.simulator.world;

import io.quorate.protocol.EngineName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoppedLearnerTest {
  @ParameterizedTest
  @EnumSource(EngineName.class)
  void two_voters_get_a_third_before_one_leaves(EngineName engine) {
    StoppedLearner.run(1, engine, StoppedLearner.Story.TWO_VOTERS);
  }

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_learner_that_is_down_gets_no_vote(EngineName engine) {
    StoppedLearner.run(1, engine, StoppedLearner.Story.CAUGHT_UP);
  }
}
