package io.quorate.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.checker.Limit;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.NilResult;
import io.quorate.histories.HistoryFile;
import io.quorate.histories.Level;
import io.quorate.histories.LoadedHistory;
import io.quorate.histories.MalformedInputException;
import io.quorate.histories.ObjectKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files as other programs write them.
class HistoryFormatsTest {
  /// Each of two transactions overwrites what the other one has read.
  private static final String WRITE_SKEW =
      """
      {:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:w :y 1]]}
      {:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:w :x 1]]}
      {:process 0, :type :ok, :f :txn, :value [[:r :x nil] [:w :y 1]]}
      {:process 1, :type :ok, :f :txn, :value [[:r :y nil] [:w :x 1]]}
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "; a comment\n" + WRITE_SKEW,
        // without functions, and without processes
        """
        {:type :invoke, :value [[:r :x nil] [:w :y 1]]}
        {:type :ok, :value [[:r :x nil] [:w :y 1]]}
        {:type :invoke, :value [[:r :y nil] [:w :x 1]]}
        {:type :ok, :value [[:r :y nil] [:w :x 1]]}
        """,
        // only answers
        """
        {"process": 3, "type": "ok", "f": "txn", "value": [["r", "x", null], ["w", "y", 1]]}
        {"process": 4, "type": "ok", "f": "txn", "value": [["r", "y", null], ["w", "x", 1]]}
        """,
        // Plume, with the steps of the transactions in any order
        """
        r(1,0,0,0)
        r(2,0,1,1)

        w(2,1,0,0)
        w(1,1,1,1)
        """,
        // dbcop
        """
        {"params": {"id": 1}, "data": [
          [{"events": [["r", 0, null], ["w", 1, 1]], "committed": true}],
          [{"events": [{"Read": {"variable": 1, "version": null}},
                       {"Write": {"variable": 0, "version": 1}}], "committed": true}]]}
        """,
        """
        [[{"events": [["r", 0, null], ["w", 1.0, 1]], "committed": true}],
         [{"events": [["r", "1", null], ["w", 0, 1]], "committed": true}]]
        """
      })
  void transactions_are_read_in_all_formats(String text) throws Exception {
    for (String lineEnd : new String[] {"\n", "\r\n", "\r"}) {
      LoadedHistory history = read(text.replace("\n", lineEnd), StandardCharsets.UTF_8);
      assertThat(history.size()).isEqualTo(2);
      assertThat(verdict(history, Level.SNAPSHOT_ISOLATION)).isInstanceOf(Verdict.Holds.class);
      assertThat(verdict(history, Level.SERIALIZABLE)).isInstanceOf(Verdict.Violated.class);
    }
  }

  /// What other tools record, and the object that it is about.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          SET                | add [0 3] [0 3]; add [1 4] [1 4]; read [0 nil] [0 #{3}]       | read [1 nil] [1 #{3}]
          FIFO_QUEUE         | enqueue [0 7] [0 7]; enqueue [1 8] [1 8]; dequeue [1 nil] [1 8] | dequeue [0 nil] [0 8]
          MUTEX              | acquire [0 nil] [0 nil]; acquire [1 nil] [1 nil]              | acquire [0 nil] [0 nil]
          REGISTER           | read nil nil; write 3 3; read nil 3                           | read nil nil
          VERSIONED_REGISTER | write [0 [nil 3]] [0 [1 3]]; read [0 [nil nil]] [0 [1 3]]; cas [0 [nil [3 4]]] [0 [2 [3 4]]] | read [0 [nil nil]] [0 [3 4]]
          VERSIONED_REGISTER | write [nil 3] [1 3]; read [nil nil] [1 3]                     | read [nil nil] [0 3]
          KV                 | read [:y nil] [:y []]; read [:z nil] [:z nil]                 | read [:y nil] [:y [1]]
          """)
  void each_key_and_version_counts(ObjectKind object, String holds, String violates)
      throws Exception {
    String failed =
        object == ObjectKind.KV
            ? "9\t:invoke\t:append\t[:y 2]\n9\t:fail\t:append\t[:y 2]\ttimeout\n"
            : "";
    LoadedHistory history = readGuessed(failed + lines(holds));
    assertThat(history.object()).isEqualTo(object);
    assertThat(verdict(history, Level.LINEARIZABLE)).isInstanceOf(Verdict.Holds.class);
    assertThat(verdict(history, Level.SEQUENTIAL)).isInstanceOf(Verdict.Holds.class);
    LoadedHistory wrong = readGuessed(failed + lines(holds + "; " + violates));
    assertThat(verdict(wrong, Level.LINEARIZABLE)).isInstanceOf(Verdict.Violated.class);
    assertThat(verdict(wrong, Level.SEQUENTIAL)).isInstanceOf(Verdict.Violated.class);
  }

  /// The lines of Jepsen's `history.txt` for operations of one process, each with its name, its
  /// argument and its result.
  private static String lines(String operations) {
    StringBuilder lines = new StringBuilder();
    for (String each : operations.strip().split("; ")) {
      String name = each.substring(0, each.indexOf(' '));
      String values = each.substring(name.length() + 1);
      int middle = values.startsWith("[") ? values.indexOf("] [") + 1 : values.indexOf(' ');
      lines.append("0\t:invoke\t:%s\t%s%n".formatted(name, values.substring(0, middle)));
      lines.append("0\t:ok\t:%s\t%s%n".formatted(name, values.substring(middle + 1)));
    }
    return lines.toString();
  }

  private static LoadedHistory readGuessed(String text) throws Exception {
    try (HistoryFile file =
        HistoryFile.of(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)))) {
      return file.read(file.object().orElseThrow(), Optional.empty(), NilResult.ABSENT);
    }
  }

  @Test
  void a_file_can_begin_with_many_writes_of_keys() throws Exception {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 3_000; i++) {
      text.append(lines("write [%d 1] [%d 1]".formatted(i, i)));
    }
    LoadedHistory history = readGuessed(text + lines("read [5 nil] [5 1]"));
    assertThat(history.object()).isEqualTo(ObjectKind.KV);
    assertThat(verdict(history, Level.LINEARIZABLE)).isInstanceOf(Verdict.Holds.class);
  }

  @Test
  void processes_can_have_names_and_files_can_be_compressed() throws Exception {
    String text =
        """
        {"index": -1, "type": "invoke", "process": "client-7", "f": "write", "value": 3}
        {"index": -1, "type": "invoke", "process": "client-2", "f": "read", "value": null}
        {"index": -1, "type": "ok", "process": "client-7", "f": "write", "value": 3}
        """;
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    try (HistoryFile file = HistoryFile.of(new ByteArrayInputStream(packed.toByteArray()))) {
      LoadedHistory history = file.read(ObjectKind.REGISTER, Optional.empty(), NilResult.ABSENT);
      assertThat(history.size()).isEqualTo(2);
      assertThat(file.processNames()).isEqualTo(Map.of(0L, "client-7", 1L, "client-2"));
    }
    assertThatThrownBy(() -> readGuessed(text.replace("\"client-2\"", "3")))
        .hasMessageContaining("process is 3, but others have names");
  }

  @Test
  void a_file_can_begin_with_many_comments() throws Exception {
    String text = ";\n".repeat(30_000) + WRITE_SKEW;
    assertThat(read(text, StandardCharsets.UTF_8).size()).isEqualTo(2);
  }

  @Test
  void failed_writes_are_not_to_be_read() throws Exception {
    for (String text :
        new String[] {
          "w(1,1,0,-1)\nr(1,1,1,0)\n",
          "[[{\"events\": [[\"w\", 1, 1]], \"committed\": false}],"
              + " [{\"events\": [[\"r\", 1, 1]], \"committed\": true}]]"
        }) {
      LoadedHistory history = read(text, StandardCharsets.UTF_8);
      assertThat(verdict(history, Level.READ_UNCOMMITTED)).isInstanceOf(Verdict.Holds.class);
      assertThat(verdict(history, Level.READ_COMMITTED)).isInstanceOf(Verdict.Violated.class);
    }
  }

  @Test
  void steps_of_plume_can_have_all_64_bit_numbers_and_spaces() throws Exception {
    String max = "9223372036854775807";
    LoadedHistory history =
        read(
            "w(%s, -9223372036854775808 ,+1,7)\n r(%s,-9223372036854775808,2,8) "
                .formatted(max, max),
            StandardCharsets.UTF_8);
    assertThat(verdict(history, Level.STRONG_SESSION_SERIALIZABLE))
        .isInstanceOf(Verdict.Holds.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "w(9223372036854775808,1,0,0)",
        "r(1,,0,0)",
        "r(1,2,3)",
        "x(1,2,3,4)",
        "r(1,2,3,4"
      })
  void a_wrong_step_of_plume_is_refused_with_its_line(String step) {
    assertThatThrownBy(() -> read("w(1,1,0,0)\n" + step + "\n", StandardCharsets.UTF_8))
        .hasMessageContaining("line 2: " + step + " is no step");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void encodings_are_detected_with_and_without_a_mark(String charset) throws Exception {
    String text = WRITE_SKEW.replace(":x", "\"\u5386\ud83d\ude00\"");
    for (String mark : new String[] {"", "\ufeff"}) {
      assertThat(read(mark + text, Charset.forName(charset)).size()).isEqualTo(2);
    }
  }

  @Test
  void half_a_character_of_utf_16_is_refused() {
    byte[] text = "{:process 0}".getBytes(StandardCharsets.UTF_16);
    assertThatThrownBy(() -> read(Arrays.copyOf(text, text.length - 1)))
        .isInstanceOf(IOException.class)
        .hasMessage("it is not valid UTF-16");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {:process 0 :type :invoke :f :read :value nil} | REGISTER
          {:process 0 :type :invoke :f :read :value [3 nil]} | KV
          {:process 0 :type :invoke :f :read :key 3} | KV
          {:process 0 :type :invoke :f :put :value [3 1]} | KV
          {:process 0 :type :invoke :f :cas :value [1 2]} | CAS_REGISTER
          {:process 0 :type :invoke :f :cas :value [3 [1 2]]} | KV
          {:process 0 :type :invoke :f :cas :value [3 1 2]} | KV
          {:process 0 :type :invoke :f :add :value 1} | SET
          {:process 0 :type :invoke :f :dequeue} | FIFO_QUEUE
          {:process 0 :type :invoke :f :acquire} | MUTEX
          {:process 0 :type :invoke :value [[:append :x 1]]} | TXN
          {:process 0 :type :invoke :f :txn :value []} | TXN
          {:process 0 :type :invoke :f :jump} |
          {:process 0 :type :invoke :f :add} {:process 1 :type :invoke :f :dequeue} |
          {:process :nemesis :type :info :f :start} | REGISTER
          """)
  void the_operations_show_the_object(String text, ObjectKind object) throws Exception {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    try (HistoryFile file = HistoryFile.of(new ByteArrayInputStream(bytes))) {
      assertThat(file.object()).isEqualTo(Optional.ofNullable(object));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {:process 0 :type :invoke :f :txn :value 3} | line 1: the value of a transaction is 3, not a list
          {:process 0 :type :invoke :f :txn :value [[:r]]} | line 1: [:r] is no step: expected [:r key value]
          {:process 0 :type :invoke :f :txn :value [[:cas :x 1]]} | line 1: a transaction has no step 'cas'
          {:type :ok :value [[:r :x 1]]}~{:type :invoke :value [[:r :x 1]]} | line 2: a call after answers without calls
          w(1,1,0,0)~w(1,2,0) | line 2: w(1,2,0) is no step: expected r(key,value,session,transaction)
          w(1,1,0,0)~w(1,2,1,0) | line 2: transaction 0 belongs to session 0 and to session 1
          [[{"events": [["w", 1]], "committed": true}]] | line 1: ["w",1] is no event
          [[{"events": [["r", "n/a", 1]], "committed": true}]] | line 1: ["r","n/a",1] is no event
          [[{"events": [["r", 1, "n/a"]], "committed": true}]] | line 1: ["r",1,"n/a"] is no event
          [[{"events": []}]] | line 1: a transaction needs a list "events"
          [{"events": []}] | line 1: expected a list of transactions
          [[{"events": [["w", 1, 2]] | line 1: Unexpected end-of-input
          """)
  void malformed_transactions_are_refused_with_line_and_reason(String text, String reason) {
    assertThatThrownBy(() -> read(text.replace('~', '\n'), StandardCharsets.UTF_8))
        .isInstanceOf(MalformedInputException.class)
        .hasMessageStartingWith(reason);
  }

  private static LoadedHistory read(String text, Charset charset) throws Exception {
    return read(text.getBytes(charset));
  }

  private static LoadedHistory read(byte[] text) throws Exception {
    try (HistoryFile file = HistoryFile.of(new ByteArrayInputStream(text))) {
      return file.read(ObjectKind.TXN, Optional.empty(), NilResult.ABSENT);
    }
  }

  private static Verdict verdict(LoadedHistory history, Level level) {
    return history.check(Set.of(level), Limit.ordinary());
  }
}
