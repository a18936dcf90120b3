package io.quorate.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CommitCommandTest {
  private final StringWriter out = new StringWriter();

  @Test
  void a_run_is_drawn_with_its_outcome() {
    assertThat(run("--protocol", "2pc", "--participants", "2")).isZero();
    assertThat(out.toString())
        .startsWith("          ms   c1      c2      1       2\n")
        .contains("o-------------->|       |      c1@1 Prepare", "c1 @3 forces commit")
        .endsWith("\ncommitted\n");
  }

  @Test
  void blocked_participants_are_listed_and_are_no_failure() {
    assertThat(run("--protocol", "2pc", "--crash", "c1@7,1@7")).isZero();
    assertThat(out.toString()).endsWith("(and so on)\nblocked: [2, 3] in doubt\n");
  }

  @Test
  void an_inconsistent_outcome_is_a_failure() {
    assertThat(run("--protocol", "3pc", "--cut", "2@5")).isEqualTo(1);
    assertThat(out.toString()).endsWith("inconsistent: [2] committed and [c1, 1, 3] aborted\n");
  }

  @Test
  void a_crash_at_a_step_that_is_never_reached_is_reported() {
    assertThat(run("--crash", "c1@99")).isZero();
    assertThat(out.toString()).contains("the run ended before c1@99\n");
  }

  @Test
  void a_json_report_is_one_line() {
    assertThat(run("--protocol", "paxos-commit", "--seed", "3", "--json")).isZero();
    assertThat(out.toString())
        .contains("\"protocol\":\"paxos-commit\"", "\"verdict\":\"", "\"steps\":{\"1\":")
        .hasLineCount(1);
  }

  @Test
  void the_same_seed_produces_the_same_diagram() {
    String first = diagram(5);

    assertThat(first.lines()).hasSizeGreaterThan(10);
    assertThat(diagram(5)).isEqualTo(first);
    assertThat(diagram(6)).isNotEqualTo(first);
  }

  private String diagram(int seed) {
    out.getBuffer().setLength(0);
    assertThat(run("--seed", String.valueOf(seed))).isZero();
    return out.toString();
  }

  @Test
  void a_page_plays_the_same_run(@TempDir Path folder) throws IOException {
    Path page = folder.resolve("run.html");
    run("--vote", "yes,no", "--crash", "c1@2", "--recover-after", "1s", "--html", page.toString());
    assertThat(Files.readString(page))
        .startsWith("<!doctype html>")
        .contains("register vote=yes,no back=1000ms crash=c1@2")
        .contains("\"verdict\":\"" + out.toString().lines().toList().getLast());
  }

  private int run(String... arguments) {
    return new CommandLine(new CommitCommand())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(new StringWriter(), true))
        .execute(arguments);
  }
}
