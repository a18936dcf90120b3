package io.quorate.simulator.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommitScriptTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2pc",
        "3pc vote=yes,no,late-no crash=c1@5,1@2",
        "register seed=7 participants=2 back=600ms cut=c2@1 back=0ms wipe=1@3 drop=2@3",
      })
  void a_scenario_is_written_as_the_line_that_describes_it(String line) {
    CommitScenario scenario = CommitScript.parse(line).scenario();
    assertThat(CommitScript.parse(CommitScript.line(scenario)).scenario()).isEqualTo(scenario);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "4pc | line 1: protocol '4pc' is invalid",
        "2pc crash=x | line 1: 'x' is not a process and a step such as c1@5",
        "2pc participants=two | line 1: 'two' is no number",
        "2pc participants=10 | line 1: participants must be from 1 to 9, not 10",
        "# only a story | one line such as '2pc crash=c1@7,1@7' is expected, not 0",
      })
  void an_invalid_line_is_refused_with_the_reason(String line, String error) {
    assertThatThrownBy(() -> CommitScript.parse(line)).hasMessageStartingWith(error);
  }
}
