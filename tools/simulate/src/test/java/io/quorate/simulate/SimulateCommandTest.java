package io.quorate.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.HashResult;
import io.quorate.simulator.recording.TraceFile;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SimulateCommandTest {
  /// Something that is not so.
  private static final class NobodyDies implements Observer {
    private static final Rule RULE = Rule.of(NobodyDies.class);

    @Override
    public void onExit(Member machine, boolean orderly) {
      RULE.require(orderly, "node %s died", machine.id());
    }
  }

  private static final class Endless implements Observer {
    @Override
    @SuppressWarnings("InfiniteRecursion") // that is the point
    public void onStart(Member machine) {
      onStart(machine);
    }
  }

  @TempDir private Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @SlowTest
  @Test
  void the_report_summarizes_all_seeds() {
    assertThat(run("--seeds", "1..4", "--threads", "2", "--duration", "1s")).isZero();
    assertThat(out.toString())
        .startsWith("4 runs, ")
        .contains(
            "times real time", "of processor time", "Requests", "write: done", "Never reached: ");
  }

  @Test
  void a_json_report_is_one_line() {
    assertThat(run("--seed", "5", "--duration", "1s", "--json", "--verify")).isZero();
    assertThat(out.toString())
        .startsWith("{\"revision\":")
        .contains("\"runs\":1", "\"hash\":\"", "\"mismatch\":null", "\"failure\":null")
        .hasLineCount(1);
  }

  @SlowTest
  @Test
  void a_trace_file_repeats_the_run_and_a_page_plays_it() throws IOException {
    String file = folder.resolve("a.trace").toString();
    Path page = folder.resolve("a.html");
    assertThat(run("--seed", "5", "--duration", "1s", "--trace", file)).isZero();
    assertThat(run("--replay", file, "--html", page.toString())).isZero();
    assertThat(out.toString()).contains("Same run as in the file (hash ");
    String hash = TraceFile.read(Path.of(file)).hash();
    assertThat(Files.readString(page))
        .contains("{\"format\":\"quorate-recording-1\",\"hash\":\"" + hash);
  }

  @SlowTest
  @Test
  void a_run_fails_if_required_probes_are_not_reached() {
    assertThat(run("--seed", "5", "--duration", "1s", "--require-probes")).isEqualTo(1);
  }

  @SlowTest
  @Test
  void no_seed_starts_after_the_time_limit() {
    assertThat(run("--seeds", "1..1000000", "--duration", "1s", "--time-limit", "500ms")).isZero();
    assertThat(out.toString()).doesNotStartWith("1,000,000 runs");
  }

  @SlowTest
  @Test
  void a_failing_run_is_reduced_drawn_and_written_to_a_trace_file() throws IOException {
    Path file = folder.resolve("failed.trace");
    assertThat(
            runUnder(
                NobodyDies::new,
                "--faults",
                "kill",
                "--nodes",
                "3",
                "--groups",
                "2",
                "--clients",
                "2",
                "--duration",
                "2s",
                "--trace",
                file.toString()))
        .isEqualTo(1);
    assertThat(err.toString())
        .contains("seed 1 failed: NobodyDies: node ")
        .containsPattern("still fails with 1 faults, \\d nodes, 1 groups, 1 clients");
    assertThat(out.toString())
        .startsWith("1 runs, ")
        .contains(" ms Kill[", "! Kill[", "\nNobodyDies: node ")
        .endsWith("\nTo repeat this run: quorate simulate --replay " + file + "\n");
    assertThat(TraceFile.read(file).failure().orElseThrow().kind()).isEqualTo("NobodyDies");

    assertThat(runUnder(NobodyDies::new, "--replay", file.toString())).isEqualTo(1);
    assertThat(out.toString())
        .contains("Same run as in the file (hash ")
        .doesNotContain("The failure in the file");

    assertThat(run("--replay", file.toString())).as("it was mended").isZero();
    assertThat(out.toString())
        .contains(
            "Different run from the one in the file",
            "The run does not fail. The failure in the file is NobodyDies: node ");
  }

  @SlowTest
  @Test
  void a_json_report_contains_the_seed_of_any_exception() {
    String file = folder.resolve("failed.trace").toString();
    assertThat(
            runUnder(
                Endless::new, "--seeds", "7..9", "--faults", "none", "--json", "--trace", file))
        .isEqualTo(1);
    assertThat(err.toString()).startsWith("seed 7 failed: StackOverflowError: ");
    assertThat(out.toString())
        .contains("\"failure\":{\"seed\":7,\"kind\":\"StackOverflowError\",")
        .hasLineCount(1);
  }

  @SlowTest
  @Test
  void the_report_is_printed_if_the_trace_file_cannot_be_written() {
    String file = folder.resolve("nowhere/a.trace").toString();
    assertThat(runUnder(NobodyDies::new, "--faults", "kill", "--trace", file)).isEqualTo(1);
    assertThat(err.toString()).contains("cannot write " + file + ": no such file or directory\n");
    assertThat(out.toString())
        .startsWith("1 runs, ")
        .contains("\nNobodyDies: node ")
        .doesNotContain("To repeat this run: ");
  }

  @SlowTest
  @Test
  void verify_reports_a_seed_that_is_not_deterministic() {
    AtomicInteger runs = new AtomicInteger();
    Supplier<Observer> moody =
        () -> {
          int run = runs.incrementAndGet();
          return new Observer() {
            @Override
            public void onIdle(Map<Member, HashResult> hashes) {
              if (run % 2 == 0) {
                hashes.keySet().forEach(member -> member.machine().stop());
              }
            }
          };
        };
    String[] options = {"--seed", "5", "--workload", "keys", "--duration", "1s", "--verify"};
    assertThat(runUnder(moody, options)).isEqualTo(1);
    assertThat(out.toString())
        .containsPattern("\nSeed 5 is not deterministic: hash [0-9a-f]{16}, then [0-9a-f]{16}\n");

    String[] asJson = {
      "--seed", "5", "--workload", "keys", "--duration", "1s", "--verify", "--json"
    };
    assertThat(runUnder(moody, asJson)).isEqualTo(1);
    assertThat(out.toString()).contains("\"mismatch\":{\"seed\":5,\"first\":\"").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --replay no.trace           | cannot read no.trace: no such file or directory
          --replay no.trace --verify  | --verify has no effect with --replay
          --replay no.trace --nodes 3 | --nodes has no effect with --replay
          --fault-interval 500us      | --fault-interval 500us: not from 1ms to 24h
          --duration 25h              | --duration 25h: not from 1ms to 24h
          --nodes 30                  | nodes must be from 2 to 9, not 30
          """)
  void invalid_options_are_rejected_with_a_reason(String arguments, String reason) {
    assertThat(run(arguments.split(" ", -1))).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).startsWith(reason + "\n");
  }

  private int run(String... arguments) {
    return run(List::of, arguments);
  }

  private int runUnder(Supplier<Observer> observer, String... arguments) {
    return run(() -> List.of(observer.get()), arguments);
  }

  /// Clears the output of earlier runs.
  private int run(Supplier<List<Observer>> observers, String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return new CommandLine(new SimulateCommand(observers))
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }
}
