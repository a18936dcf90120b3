package io.quorate.protocol.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.raft.RaftProtocol;
import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScenarioRunTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "jump 1 | there is no command 'jump'",
        "expire | 'expire' needs a node such as 1",
        "expire 1 | 'expire 1' needs a timer such as election",
        "expire 1 lunch | 'lunch' is no timer; there are [election, heartbeat, check_quorum, next_round]",
        "crash x | 'x' is no node such as 1",
        "crash 7 | there is no node 7",
        "crash 1 2 | '2' is unexpected",
        "time 500 | '500' is no time such as +500ms",
        "deliver 1 -> 2 third | 'third' is no number of a message",
        "disk 1 round | a disk is slow or fast",
        "change 1 1,2 | '1,2' are no members such as {1,2,3}",
      })
  void an_invalid_command_is_reported_with_its_line(String command, String error) {
    assertThatThrownBy(() -> run("# A story\nnodes 1 2 3\n\n\n" + command))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("line 5: " + error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node 1 term=x", "node 1 7", "options windowBytes", "options colour=red"})
  void an_invalid_beginning_is_reported(String line) {
    assertThatThrownBy(() -> run("nodes 1 2\n" + line + "\nlog"))
        .hasMessageStartingWith("line 3: 1 cannot start with the options [");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "deliver 1 -> 2 | no such message is under way",
        "expire 1 heartbeat | 1 has no heartbeat timer running",
        "restart 1 | 1 runs",
        "heal | nobody is cut off",
        "sync 1 | 1 writes nothing",
      })
  void a_command_without_effect_says_so_even_silently(String command, String why) {
    assertThat(run("nodes 1 2 3\n\nsilently " + command).script().text())
        .endsWith("----\n'%s' has no effect: %s\n".formatted(command, why));
  }

  @Test
  void a_command_chooses_the_nth_message() {
    assertThat(
            told(
                """
                nodes 1 2
                silently expire 1 election
                silently settle RequestPreVote PreVote RequestVote Vote
                silently expire 1 heartbeat
                silently expire 1 heartbeat
                deliver 1 -> 2 Heartbeat 2
                """))
        .first()
        .isEqualTo("2 -> 1 HeartbeatReply term=1 round=2");
  }

  @Test
  void a_delayed_message_arrives_after_the_next_timer_has_run_out() {
    assertThat(
            told(
                """
                nodes 1 2
                silently expire 1 election
                delay 1 -> 2
                settle
                silently expire 2 election
                deliver 1 -> 2 RequestPreVote
                """))
        .containsExactly("2 -> 1 PreVote term=1 granted");
  }

  @Test
  void a_step_tells_the_message_its_effects_and_the_new_state() {
    Step step = run("nodes 1 2\nsilently expire 1 election\ndeliver 2").steps().getLast().step();
    assertThat(step.kind()).isEqualTo(Step.Kind.MESSAGE);
    assertThat(step.text()).isEqualTo("RequestPreVote term=1 last=0/0");
    assertThat(step.sent()).hasToString("[2 -> 1 PreVote term=1 granted]");
    assertThat(step.state()).isEmpty();
  }

  @Test
  void a_conversation_without_end_is_refused() {
    String endless = "nodes 1 2\nexpire 1 election\n" + "duplicate 2\n".repeat(40);
    assertThatThrownBy(() -> run(endless)).hasMessageContaining("does not end within");
  }

  @Test
  void only_commands_count_towards_the_length_of_a_scenario() {
    String word = "x".repeat(ScenarioRun.CHARACTERS_MOST);
    assertThat(run("# %s\nnodes 1\nstatus\n----\n%s".formatted(word, word)).steps()).hasSize(1);
    assertThatThrownBy(() -> run("nodes 1\npropose 1 " + word))
        .hasMessageContaining("characters of commands");
  }

  @Test
  void the_page_lists_commands_that_exist() throws IOException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/internals/scenarios.md"));
    List<String> commands =
        page.substring(page.indexOf("| `expire"), page.indexOf("Commands that choose"))
            .lines()
            .filter(row -> row.startsWith("|"))
            .map(row -> row.split("\\|")[1])
            .flatMap(cell -> Pattern.compile("`([^`]+)`").matcher(cell).results())
            .map(match -> match.group(1))
            .toList();
    assertThat(commands).hasSizeGreaterThan(20);
    for (String command : commands) {
      assertThat(run("nodes 1 2 3\n" + command).script().text()).contains(command);
    }
  }

  private static List<String> told(String text) {
    return run(text)
        .script()
        .text()
        .lines()
        .dropWhile(line -> !line.equals("----"))
        .skip(1)
        .toList();
  }

  private static ScenarioRun run(String text) {
    return ScenarioRun.of(text, RaftProtocol.INSTANCE);
  }
}
