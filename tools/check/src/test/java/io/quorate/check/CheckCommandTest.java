package io.quorate.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// `quorate check`, with files.
class CheckCommandTest {
  /// P1 writes x=4 and later reads y; P2 writes y=2 and reads x between the two.
  private static final String FIGURE =
      """
      [{:process 1, :type :invoke, :f :put, :value [:x 4]}
       {:process 1, :type :ok,     :f :put, :value [:x 4]}
       {:process 2, :type :invoke, :f :put, :value [:y 2]}
       {:process 2, :type :ok,     :f :put, :value [:y 2]}
       {:process 2, :type :invoke, :f :get, :value :x}
       {:process 2, :type :ok,     :f :get, :value X}
       {:process 1, :type :invoke, :f :get, :value :y}
       {:process 1, :type :ok,     :f :get, :value Y}]
      """;

  private static final String STALE =
      """
      {"process": 1, "type": "invoke", "f": "write", "value": 1, "time": 12}
      {"process": 1, "type": "ok", "f": "write", "value": 1}
      {"process": 2, "type": "invoke", "f": "write", "value": 2}
      {"process": "nemesis", "type": "info", "f": "start", "value": null}
      {"process": 2, "type": "ok", "f": "write", "value": 2}
      {"process": 3, "type": "invoke", "f": "write", "value": 3}
      {"process": 3, "type": "fail", "f": "write", "value": 3}
      {"process": 1, "type": "invoke", "f": "read", "value": null}
      {"process": 1, "type": "ok", "f": "read", "value": 1}
      """;

  @TempDir private Path folder;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @CsvSource({
    "linearizable:kv, 0, 2, 1",
    "sequential:kv, 0, 2, 0",
    "linearizable:kv, 4, 2, 0",
    "sequential:kv, 4, 2, 0",
    "linearizable:kv, 0, 0, 1",
    "sequential:kv, 0, 0, 1"
  })
  void models_differ_for_histories_of_two_keys(String model, int x, int y, int exitCode)
      throws IOException {
    Path file = file("figure.edn", FIGURE.replace("X", "" + x).replace("Y", "" + y));
    assertThat(check("--model", model, file.toString())).isEqualTo(exitCode);
    assertThat(out.toString()).contains(exitCode == 0 ? "holds" : "violated");
  }

  @ParameterizedTest
  @CsvSource({
    "[3 [1 2]], 2, 0",
    "[3 1 2], 2, 0",
    "[3 [1 2]], 1, 1",
    "[3 [7 2]], 2, 1",
    "[4 [1 2]], 1, 1",
    "[4 [0 2]], 1, 0"
  })
  void each_key_is_a_separate_register(String cas, int found, int exitCode) throws IOException {
    Path file = file("keyed.edn", keyed(cas, found));
    assertThat(check("--model", "linearizable:kv", "--initial", "0", file.toString()))
        .as(out.toString())
        .isEqualTo(exitCode);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[3 [1 2]]", "[3 1 2]"})
  void a_history_with_keys_is_rejected_for_a_single_register(String cas) throws IOException {
    Path file = file("keyed.edn", keyed(cas, 2));
    assertThat(check("--model", "linearizable:cas-register", file.toString())).isEqualTo(64);
    assertThat(err.toString())
        .contains("line 3: ", "begins with a key; the model kv has a register for each key");
  }

  /// As Jepsen's `independent` writes them.
  private static String keyed(String cas, int found) {
    return """
    {:process 0, :type :invoke, :f :write, :value #jepsen.independent/tuple [3 1]}
    {:process 0, :type :ok, :f :write, :value #jepsen.independent/tuple [3 1]}
    {:process 1, :type :invoke, :f :cas, :value #jepsen.independent/tuple CAS}
    {:process 1, :type :ok, :f :cas, :value #jepsen.independent/tuple CAS}
    {:process 0, :type :invoke, :f :read, :value #jepsen.independent/tuple [3 nil]}
    {:process 0, :type :ok, :f :read, :value #jepsen.independent/tuple [3 FOUND]}
    """
        .replace("CAS", cas)
        .replace("FOUND", "" + found);
  }

  @Test
  void a_violation_is_drawn_and_explained() throws IOException {
    Path file = file("stale.jsonl", STALE);
    assertThat(check("--model", "linearizable:register", file.toString())).isEqualTo(1);
    assertThat(out.toString())
        .contains(
            """
            process 1 |-- write 1 --|                 |-- read -> 1 --|
            process 2                 |-- write 2 --|
            """)
        .contains(
            "Process 1's \"read -> 1\" fits nowhere: in every order that respects time the object"
                + " then holds 2.");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void what_is_read_before_it_is_written_is_the_initial_value() throws IOException {
    Path file =
        file(
            "fresh.edn",
            "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value nil}");
    assertThat(check("--model", "linearizable:register", file.toString())).isZero();
    assertThat(out.toString()).contains("linearizable:register, initially nil, 1 operations");
    String[] known = {"--model", "linearizable:register", "--initial", "0", file.toString()};
    assertThat(check(known)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "linearizable:register, write, 3, read, nil, 3",
    "sequential:register, write, 3, read, nil, 3",
    "linearizable:cas-register, cas, [0 3], read, nil, 3",
    "linearizable:cas-register, write, 3, cas, [3 4], [3 4]",
    "linearizable:kv, put, [:x 3], get, :x, 3",
    "linearizable:kv, put, [:x 3], get, :y, 3",
    "linearizable:kv, append, [:x 3], get, :x, [3]",
    "linearizable:versioned-register, write, [nil 3], read, [nil nil], [nil 3]",
    "linearizable:set, add, 3, read, nil, [3]",
    "linearizable:fifo-queue, enqueue, 3, dequeue, nil, 3",
    "linearizable:mutex, acquire, nil, release, nil, nil",
    "read-committed:txn, txn, [[:w :x 3]], txn, [[:r :x nil]], [[:r :x 3]]",
    "read-committed:txn, txn, [[:append :x 3]], txn, [[:r :x nil]], [[:r :x [3]]]"
  })
  void the_value_of_a_failed_write_is_not_taken_for_the_initial_one(
      String model, String write, String written, String read, String asked, String found)
      throws IOException {
    String history =
        """
        {:process 1 :type :invoke :f :%3$s :value %4$s}
        {:process 2 :type :invoke :f :%1$s :value %2$s}
        {:process 2 :type :fail :f :%1$s :value %2$s}
        {:process 1 :type :ok :f :%3$s :value %5$s}
        """
            .formatted(write, written, read, asked, found);
    assertThat(check("--model", model, file("dirty.edn", history).toString())).isEqualTo(1);
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, 3, 1", "3, 4, 0", "0, 0, 0", "nil, nil, 0"})
  void only_a_usual_initial_value_may_be_written_later(String read, String written, int exitCode)
      throws IOException {
    String history =
        """
        {:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value %1$s}
        {:process 1 :type :invoke :f :write :value %2$s} {:process 1 :type :ok :f :write :value %2$s}
        """
            .formatted(read, written);
    String file = file("later.edn", history).toString();
    assertThat(check("--model", "linearizable:register", file)).isEqualTo(exitCode);
    assertThat(check("--model", "linearizable:register", "--initial", read, file)).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "0, 2, 'sequential, not linearizable', 0",
    "4, 2, linearizable, 0",
    "0, 0, 'causal-convergent, causal-memory, not sequential', 0"
  })
  void without_a_model_the_strongest_level_is_reported(int x, int y, String levels, int exitCode)
      throws IOException {
    Path file = file("figure.edn", FIGURE.replace("X", "" + x).replace("Y", "" + y));
    assertThat(check(file.toString())).isEqualTo(exitCode);
    assertThat(out.toString())
        .startsWith(file + ": " + levels + "  (strongest:kv as the file shows, 4 operations");
  }

  @ParameterizedTest
  @CsvSource({
    "monotonic-reads:kv, 0",
    "monotonic-reads+read-your-writes:kv, 1",
    "pram:kv, 1",
    "ryw, 1",
    "eventual, 64",
    "serializable, 64"
  })
  void session_guarantees_are_checked_alone_and_together(String model, int exitCode)
      throws IOException {
    Path file =
        file(
            "own.edn",
            """
            {:process 1, :type :invoke, :f :put, :value [:x 4]}
            {:process 1, :type :ok, :f :put, :value [:x 4]}
            {:process 1, :type :invoke, :f :get, :value :x}
            {:process 1, :type :ok, :f :get, :value 0}
            """);
    assertThat(check("--model", model, file.toString())).as(err.toString()).isEqualTo(exitCode);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 1"})
  void replicas_must_agree_after_they_have_settled(int found, int exitCode) throws IOException {
    Path file =
        file(
            "settled.edn",
            """
            {:process 1, :type :invoke, :f :write, :value 1}
            {:process 1, :type :ok, :f :write, :value 1}
            {:process 1, :type :invoke, :f :settled}
            {:process 1, :type :ok, :f :settled}
            {:process 2, :type :invoke, :f :read}
            {:process 2, :type :ok, :f :read, :value FOUND}
            """
                .replace("FOUND", "" + found));
    assertThat(check("--model=eventual", file.toString())).isEqualTo(exitCode);
    assertThat(check("--model=sequential", file.toString())).isZero();
  }

  @Test
  void levels_that_need_time_are_refused_for_answers_without_calls() throws IOException {
    Path file = file("answers.edn", "{:type :ok, :value [[:append :x 1]]}");
    assertThat(check("--model=strict-serializable", file.toString())).isEqualTo(64);
    assertThat(err.toString()).contains("strict-serializable needs the calls of the transactions");
    assertThat(check(file.toString())).isZero();
    assertThat(out.toString()).contains(": strong-session-serializable  (");
  }

  @Test
  void an_ambiguous_name_is_answered_with_its_meanings() {
    assertThat(check("--model", "causal:kv", "x")).isEqualTo(64);
    assertThat(err.toString().lines())
        .hasSize(5)
        .startsWith("quorate check: 'causal' has several meanings; use one of these:")
        .anyMatch(line -> line.startsWith("  causal-memory:kv "));
  }

  @Test
  void a_level_is_explained_with_examples() {
    assertThat(check("--explain", "sequential")).isZero();
    assertThat(out.toString())
        .startsWith("sequential: All operations take effect in one order")
        .contains("sequential, not linearizable:", "causal-convergent, not sequential:")
        .contains("process 0 |-- write [:x, 1] --|");
  }

  @Test
  void the_order_that_proves_a_history_can_be_printed() throws IOException {
    Path file = file("figure.edn", FIGURE.replace("X", "0").replace("Y", "2"));
    assertThat(check("--model=sequential", "--order", file.toString())).isZero();
    assertThat(out.toString())
        .contains(
            """
              in this order:
              process 2: put [:y, 2]
              process 2: get :x -> 0
              process 1: put [:x, 4]
              process 1: get :y -> 2
            """);
  }

  @Test
  void a_result_can_be_written_as_a_page() throws IOException {
    Path file = file("stale.jsonl", STALE);
    Path page = folder.resolve("stale.html");
    assertThat(check("--html", page.toString(), file.toString())).isZero();
    assertThat(page).content().contains("data-kind=\"verdict\"", "\"misfit\":true");
  }

  @Test
  void json_marks_the_operation_that_fits_nowhere_also_among_several_locks() throws IOException {
    Path file =
        file(
            "locks.edn",
            """
            {:process 0, :type :invoke, :f :acquire, :value [:a nil]}
            {:process 0, :type :ok, :f :acquire, :value [:a nil]}
            {:process 1, :type :invoke, :f :acquire, :value [:a nil]}
            {:process 1, :type :ok, :f :acquire, :value [:a nil]}
            """);
    assertThat(check("--json", "--model=linearizable:mutex", file.toString())).isEqualTo(1);
    assertThat(out.toString()).containsOnlyOnce("\"misfit\":true");
  }

  @Test
  void a_refused_file_has_a_line_of_json_too() throws IOException {
    assertThat(check("--json", file("bad", "hello").toString())).isEqualTo(64);
    assertThat(out.toString())
        .contains("\"verdict\":\"refused\",\"error\":\"line 1: hello is not a map\"");
  }

  @Test
  void the_verdict_can_be_printed_as_json() throws IOException {
    Path file = file("stale.jsonl", STALE);
    assertThat(check("--model", "linearizable:register", "--json", file.toString())).isEqualTo(1);
    assertThat(out.toString().lines())
        .singleElement()
        .satisfies(line ->
            assertThat(line)
                .contains("\"verdict\":\"violated\"", "\"operations\":3", "\"why\":\"Process 1's")
                .contains("{\"process\":1,\"f\":\"read\",\"value\":null,\"call\":5,"));
  }

  @Test
  void the_worst_verdict_of_several_files_decides_the_exit_code() throws IOException {
    Path fine = file("fine.edn", "{:process 0 :type :invoke :f :read}");
    Path stale = file("stale.jsonl", STALE);
    String model = "--model=linearizable:register";
    assertThat(check(model, fine.toString(), stale.toString())).isEqualTo(1);
    assertThat(out.toString()).contains("fine.edn: holds").contains("stale.jsonl: violated");
    assertThat(check(model, fine.toString(), "none.edn", stale.toString())).isEqualTo(64);
    assertThat(err.toString()).isEqualTo("quorate check: none.edn: no such file\n");
  }

  @ParameterizedTest
  @CsvSource({
    "--time-limit, the time limit of 1.0 s",
    "--memory-limit, the memory limit of 1 MB",
  })
  void a_search_that_ends_at_a_limit_is_undecided(String limit, String reason) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 26; i++) {
      text.append("{:process %d :type :invoke :f :enqueue :value %d}%n".formatted(i, i / 2));
    }
    for (int i = 0; i < 26; i++) {
      text.append("{:process %d :type :ok :f :enqueue :value %d}%n".formatted(i, i / 2));
    }
    text.append(
        "{:process 0 :type :invoke :f :dequeue}\n{:process 0 :type :ok :f :dequeue :value 99}");
    Path file = file("queue.edn", text.toString());
    assertThat(check("--model", "sequential:fifo-queue", limit, "1", file.toString())).isEqualTo(2);
    assertThat(out.toString())
        .contains("undecided")
        .contains("reason: " + reason)
        .containsPattern("after ordering [0-9]+ of 27 answered operations");
  }

  @ParameterizedTest
  @CsvSource({"absent, 0, 1", "any, 0, 0", "absent, nil, 0"})
  void the_nil_option_decides_what_a_read_of_nil_means(String meaning, String initial, int exitCode)
      throws IOException {
    Path file =
        file(
            "nil.edn",
            """
            {:process 0 :type :invoke :f :read :value nil}
            {:process 0 :type :ok :f :read :value nil}
            """);
    assertThat(
            check(
                "--model=linearizable:register",
                "--nil=" + meaning,
                "--initial=" + initial,
                file.toString()))
        .isEqualTo(exitCode);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {:process 0 :type :ok :f :read :value 1} | line 1: process 0 ends read without a call
          {:process 0 :type :invoke :f :read}~{:process 0 :type :invoke :f :read} | line 2: process 0 calls read before its read has ended
          {:process 0 :type :invoke :f :read}~{:process 0 :type :info :f :read}~{:process 0 :type :invoke :f :read} | line 3: process 0 calls read after an operation of unknown outcome
          {:process 0 :type :invoke :f :read}~{:process 0 :type :ok :f :write} | line 2: process 0 ends write, but its open call is read
          {:process 0 :type :invoke :f :jump} | line 1: this model has no operation 'jump'; it has read, write, cas
          {:process 0 :type :invoke :f :cas :value 3} | line 1: the value of cas is 3 and not [expected new]
          {:process 0 :type :begin :f :read} | line 1: the type is begin: expected invoke, ok, fail or info
          {:type :invoke :f :read} | line 1: an event without process
          {:process [:a] :type :invoke :f :read} | line 1: process is [:a], neither a 64-bit integer nor a name
          {:process 99999999999999999999 :type :invoke :f :read} | line 1: process is 99999999999999999999, neither a 64-bit integer nor a name
          {"process": 1.5, "type": "invoke", "f": "read"} | line 1: process is 1.5, neither a 64-bit integer nor a name
          {:process 0 :f :read} | line 1: an event without type
          {:process 0 :type :invoke} | line 1: an event without f
          {:process 0 :type :invoke :f 3} | line 1: f is 3, not a name
          {:index 2 :process 0 :type :invoke :f :read}~{:index 1 :process 0 :type :ok :f :read} | line 2: index 1 comes after index 2; events must be in order
          {:index "1" :process 0 :type :invoke :f :read} | line 1: index is 1, not a 64-bit integer
          {:process 0 :type :invoke :type :ok :f :read} | line 1: a map has type twice
          {"process": 0, "type": "invoke", "f": "read", "process": 1} | line 1: a map has process twice
          {"process": 0, "type": "invoke", "f": "read", "value": {"a": 1, "a": 2}} | line 1: a map has a twice
          {:process 0 :type :invoke :f :write :value 1e999} | line 1: the number 1e999 is too large
          {"process": 0, "type": "invoke", "f": "write", "value": 1e999} | line 1: the number 1e999 is too large
          ~~{:process 0 :type | line 3: the file ends in the middle of a value
          [{:process 0 :type :invoke :f :read}~{:process 0 :type :ok :f :read :value 0}~ | line 3: the file ends before its last ']'
          [{:process 0 :type :invoke :f :read}) | line 1: unmatched ')'
          ]])( {:process 0 :type :invoke :f :read} | line 1: unmatched ']'
          {:process 0 :type :invoke :f :read} #jepsen.history.Op | line 1: a tag without a map
          {:process 0 :type :invoke :f :wri~{:process 1 :type :invoke :f :read} | line 2: the key {
          {"process": 0, "type": "invo~{"process": 1, "type": "invoke", "f": "read"} | line 1: Illegal unquoted character
          [{"process": 0, "type": "invoke", "f": "read"} | line 1: Unexpected end-of-input
          `` | the file contains no call
          [] | the file contains no call
          {:process :nemesis :type :info :f :start} | the file contains no call
          hello | line 1: hello is not a map
          {"process": 0, "type": "invoke", "f" | line 1: Unexpected end-of-input
          {"process": 0, "type": "invoke", "f": "read"}~7 | line 2: 7 is not a map
          {"process": 0, "type": 1, "f": "read"} | line 1: type is 1, not a name
          """)
  void malformed_input_is_rejected_with_file_line_and_reason(String text, String reason)
      throws IOException {
    Path file = file("bad", text.replace('~', '\n'));
    assertThat(check("--model", "linearizable:cas-register", file.toString())).isEqualTo(64);
    assertThat(err.toString()).startsWith("quorate check: " + file + ": " + reason);
    assertThat(out.toString()).isEmpty();
  }

  /// Wherever a recording was cut.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{:process 0 :type :invoke :f :write :value \"a\"} #_b #c {:process 0 :type :ok :f"
            + " :write}]",
        "[{\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"value\": [1.5, null]}]"
      })
  void every_truncated_vector_is_rejected(String text) throws IOException {
    assertThat(check("--model", "linearizable:register", file("whole", text).toString())).isZero();
    for (int length = 0; length < text.length(); length++) {
      Path file = file("cut", text.substring(0, length));
      assertThat(check("--model", "linearizable:register", file.toString()))
          .as(text.substring(0, length))
          .isEqualTo(64);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{:process 0 :type :invoke :f :read}",
        "{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}"
      })
  void a_byte_order_mark_is_skipped(String text) throws IOException {
    Path file = file("marked", "\ufeff" + text);
    assertThat(check("--model", "linearizable:register", file.toString())).isZero();
  }

  /// Different bytes would become the same value.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{:process 0 :type :invoke :f :write :value \"\u00e9\"}",
        "{:process 0 :type :invoke :f :write :value :\u00e9}",
        "{\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"value\": \"\u00e9\"}"
      })
  void input_that_is_not_utf_8_is_rejected(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("latin"), text, StandardCharsets.ISO_8859_1);
    assertThat(check("--model", "linearizable:register", file.toString())).isEqualTo(64);
    assertThat(err.toString()).contains("line 1: ", "UTF-8");
  }

  @Test
  void the_error_for_a_binary_file_is_one_short_line() throws IOException {
    for (String text : List.of("x".repeat(1_000_000), "\0\n\u0007{", "[".repeat(1000) + "\1")) {
      check("--model=linearizable:register", file("binary", text).toString());
      assertThat(err.toString()).hasSizeLessThan(500).matches("[^\\p{C}]+\n");
    }
    Path deep =
        file(
            "deep.json",
            "\n{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\", \"value\": "
                + "[".repeat(1000));
    assertThat(check("--model=linearizable:register", deep.toString())).isEqualTo(64);
    assertThat(err.toString()).contains("line 2: Document nesting depth").doesNotContain("Stream");
  }

  /// Exit code 1 would mean that the history is violated.
  @Test
  void an_unreadable_file_is_rejected() {
    assertThat(check("--model=linearizable:register", folder.toString())).isEqualTo(64);
    assertThat(err.toString()).startsWith("quorate check: " + folder + ": cannot read the file: ");
  }

  private Path file(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private int check(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return new CommandLine(new CheckCommand())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(new ArrayList<>(List.of(arguments)).toArray(String[]::new));
  }
}
