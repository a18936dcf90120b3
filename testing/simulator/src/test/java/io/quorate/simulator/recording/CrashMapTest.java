package io.quorate.simulator.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CrashMapTest {
  @Test
  void the_map_has_a_letter_for_each_pair_of_crashes() {
    JsonNode map = JsonMapper.builder().build().readTree(CrashMap.json("yes", Duration.ZERO));
    assertThat(map.get("protocols")).hasSize(5);
    JsonNode twoPhase = map.at("/protocols/0");
    int pairs = 0;
    for (JsonNode first : twoPhase.get("first")) {
      for (JsonNode letters : first.get("second")) {
        pairs += letters.asString().length();
      }
      if (first.get("point").asString().equals("c1@4")) {
        assertThat(first.get("text").asString()).isEqualTo("Decide commit to 1");
        assertThat(first.get("verdict").asString()).isEqualTo("b");
      }
    }
    int counted = 0;
    for (JsonNode count : twoPhase.get("two")) {
      counted += count.asInt();
    }
    assertThat(pairs).isEqualTo(counted).isPositive();
  }

  @Test
  void wrong_votes_are_refused() {
    assertThatThrownBy(() -> CrashMap.json("yes,maybe", Duration.ZERO))
        .hasMessageStartingWith("vote 'maybe' is invalid");
  }
}
