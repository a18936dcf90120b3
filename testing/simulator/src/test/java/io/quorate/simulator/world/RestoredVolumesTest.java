package io.quorate.simulator.world;

import io.quorate.testsupport.Seeds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RestoredVolumesTest {
  @ParameterizedTest
  @EnumSource(RestoredVolumes.Story.class)
  void restored_disks_lose_nothing_that_one_of_them_holds(RestoredVolumes.Story story) {
    Seeds.of(2, 10, story == RestoredVolumes.Story.OPERATOR ? 20 : 3)
        .forEach(seed -> RestoredVolumes.run(seed, story));
  }
}
