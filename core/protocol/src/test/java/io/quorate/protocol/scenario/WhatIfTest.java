package io.quorate.protocol.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.raft.RaftProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WhatIfTest {
  private static final String ELECTION =
      """
      nodes 1 2 3
      expire 1 election
      silently settle RequestPreVote PreVote
      """;

  /// Adding a command that changes nothing, after each step, gives the same conversation.
  @ParameterizedTest
  @ValueSource(strings = {"raft/figure-8-overwritten", "raft/slow-disk-of-the-leader"})
  void the_place_of_a_command_may_be_any_step(String name) throws IOException {
    ScenarioRun run = run(Files.readString(Scenarios.HOME.resolve(name + ".txt")));
    for (int after = -1; after < run.steps().size(); after++) {
      ScenarioRun changed = run(WhatIf.add(run, after, "members", OptionalLong.empty()));
      List<Step> steps = steps(changed);
      assertThat(steps.remove(after + 1).text()).isEqualTo("members");
      assertThat(steps).as("after step %d", after).isEqualTo(steps(run));
    }
  }

  @Test
  void a_message_in_the_middle_of_a_command_is_lost() {
    ScenarioRun run = run(ELECTION);
    Packet second = run.steps().getFirst().step().sent().get(1);
    String changed = WhatIf.add(run, 1, "drop", OptionalLong.of(second.number()));
    assertThat(changed)
        .contains(
            """
            silently deliver 1 -> 2 first
            # What if
            drop 1 -> 3 first
            silently settle RequestPreVote PreVote
            """);
    assertThat(run(changed).script().addedLines()).containsExactly(5);
  }

  @Test
  void a_command_that_is_in_vain_now_gives_the_reason() {
    ScenarioRun run = run("nodes 1 2 3\n\nsilently expire 1 election");
    assertThat(run(WhatIf.add(run, -1, "crash 1", OptionalLong.empty())).script().text())
        .contains("'expire 1 election' has no effect: 1 is down");
  }

  @Test
  void the_story_ends_at_the_change() {
    ScenarioRun run = run("# Before\nnodes 1 2 3\nexpire 1 election\n# After\nsettle\n\n# The end");
    assertThat(run(WhatIf.add(run, 0, "crash 1", OptionalLong.empty())).script().chapters())
        .extracting(Script.Chapter::english)
        .containsExactly("Before");
  }

  @Test
  void a_wrong_step_or_message_is_refused() {
    ScenarioRun run = run(ELECTION);
    assertThatThrownBy(() -> WhatIf.add(run, 99, "crash 1", OptionalLong.empty()))
        .hasMessage("there is no step 99: the run has 5 steps");
    assertThatThrownBy(() -> WhatIf.add(run, 0, "drop", OptionalLong.of(77)))
        .hasMessage("message 77 is not under way at this step");
    assertThatThrownBy(() -> WhatIf.add(run, 0, "crash 1\ncrash 2", OptionalLong.empty()))
        .hasMessageEndingWith("is no command");
  }

  private static List<Step> steps(ScenarioRun run) {
    return new java.util.ArrayList<>(
        run.steps().stream().map(ScenarioRun.CommandStep::step).toList());
  }

  private static ScenarioRun run(String text) {
    return ScenarioRun.of(text, RaftProtocol.INSTANCE);
  }
}
