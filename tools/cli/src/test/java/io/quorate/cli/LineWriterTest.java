package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/// Whichever way a text takes to a terminal.
class LineWriterTest {
  /// One of each kind that is escaped, in a text that looks like a line of its own.
  static final String HOSTILE =
      "a\nb\r\tc\u0000\u001b[2J\u007f\u009b1m\u061c\u202e\u2028\u2029\ud800z";

  private static final String HARMLESS =
      "a\\nb\\r\\tc\\u0000\\u001b[2J\\u007f\\u009b1m\\u061c\\u202e\\u2028\\u2029\\ud800z";

  private final StringWriter text = new StringWriter();

  static List<Consumer<PrintWriter>> ways() {
    return List.of(
        out -> out.println(HOSTILE),
        out -> out.println((Object) HOSTILE),
        out -> out.println(HOSTILE.toCharArray()),
        out -> out.printf("%s%n", HOSTILE),
        out -> out.append(HOSTILE).println(),
        out -> {
          out.print(HOSTILE);
          out.println();
        },
        out -> {
          HOSTILE.chars().forEach(out::write);
          out.println();
        });
  }

  @ParameterizedTest
  @MethodSource("ways")
  void control_characters_are_escaped(Consumer<PrintWriter> way) {
    way.accept(new LineWriter(text));
    assertThat(text).hasToString(HARMLESS + "\n");
  }

  @Test
  void ordinary_text_and_line_breaks_of_a_format_are_unchanged() {
    new LineWriter(text).printf("%s\t%,d\n%s%n", "ключ 鍵 👩‍👩‍👧", 1000, true);
    assertThat(text).hasToString("ключ 鍵 👩‍👩‍👧\t1,000\ntrue\n");
  }

  @Test
  void a_message_cannot_add_lines_to_a_stack_trace() {
    new IllegalStateException(HOSTILE, new IllegalArgumentException(HOSTILE))
        .printStackTrace(new LineWriter(text));
    assertThat(text.toString().lines())
        .allMatch(line -> line.matches("(Caused by: )?java.lang.Illegal.*|\t(at|\\.\\.\\.) .*"))
        .filteredOn(line -> line.endsWith(HARMLESS))
        .hasSize(2);
  }

  @Test
  void escaped_text_keeps_the_columns_of_a_table() {
    Table table = new Table("NAME", "N");
    table.row(HOSTILE, "1");
    table.row("b", "2");
    table.print(new LineWriter(text));
    assertThat(text.toString().lines().skip(1))
        .hasSize(4)
        .extracting(String::length)
        .containsOnly(HARMLESS.length() + 3);
  }

  @Test
  void json_is_printed_unchanged() {
    LineWriter out = new LineWriter(text);
    out.println(Json.line(List.of(HOSTILE)));
    Json.pretty(List.of(HOSTILE)).lines().forEach(out::println);
    assertThat(text.toString().lines()).allMatch(each -> each.matches("\\p{Print}*"));
    String line = text.toString().lines().findFirst().orElseThrow();
    String pretty = text.toString().substring(line.length());
    for (String json : List.of(line, pretty)) {
      assertThat(JsonMapper.builder().build().readValue(json, String[].class))
          .containsExactly(HOSTILE);
    }
  }
}
