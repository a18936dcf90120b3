package io.quorate.histories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.checker.Nil;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EdnReaderTest {
  @Test
  void all_kinds_of_values_are_read() throws Exception {
    assertThat(EdnReader.parse("nil")).isEqualTo(Nil.NIL);
    assertThat(EdnReader.parse("-12")).isEqualTo(-12L);
    assertThat(EdnReader.parse("+3N")).isEqualTo(3L);
    assertThat(EdnReader.parse("0012")).isEqualTo(12L);
    assertThat(EdnReader.parse("9223372036854775807")).isEqualTo(Long.MAX_VALUE);
    assertThat(EdnReader.parse("9223372036854775808"))
        .isEqualTo(new BigInteger("9223372036854775808"));
    assertThat(EdnReader.parse("1.5e3")).isEqualTo(1500.0);
    assertThat(EdnReader.parse("1.50M")).isEqualTo(new BigDecimal("1.50"));
    assertThat(EdnReader.parse("[##Inf ##-Inf ##NaN]"))
        .isEqualTo(List.of(Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, Double.NaN));
    assertThat(EdnReader.parse("[0x1F -0x10 6/3 -2/4]"))
        .isEqualTo(List.of(31L, -16L, 2L, EdnReader.parse("-1/2")));
    assertThat(EdnReader.parse("#object[java.lang.Object 0x1f \"java.lang.Object@1f\"]"))
        .isEqualTo(List.of("java.lang.Object", 31L, "java.lang.Object@1f"));
    assertThat(EdnReader.parse("true")).isEqualTo(true);
    assertThat(EdnReader.parse(":a/b")).isEqualTo(new Keyword("a/b"));
    assertThat(EdnReader.parse("word")).isEqualTo("word");
    assertThat(EdnReader.parse("\\newline")).isEqualTo("\n");
    assertThat(EdnReader.parse("\"a\\n\\u00e9\\\"é\"")).isEqualTo("a\né\"é");
    assertThat(EdnReader.parse("\"\\ud83d\\ude00\"")).isEqualTo("\ud83d\ude00");
    assertThat(EdnReader.parse("[1 (2, 3) #{4} {:a nil}]"))
        .isEqualTo(List.of(1L, List.of(2L, 3L), Set.of(4L), Map.of(new Keyword("a"), Nil.NIL)));
    assertThat(EdnReader.parse("#inst \"2026\"")).isEqualTo("2026");
    assertThat(EdnReader.parse(" ; words\n #_ [1 2] 3 ; more")).isEqualTo(3L);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [1 2     | line 1: the file ends in the middle of a value
          "abc     | line 1: the file ends in the middle of a string
          ]        | line 1: unmatched ']'
          {:a}     | line 1: the map has no value for :a
          {:a 1 :a 2} | line 1: a map has :a twice
          [#{1 1}] | line 1: a set has 1 twice
          1x       | line 1: '1x' is not a number
          1d       | line 1: '1d' is not a number
          1/0      | line 1: '1/0' is not a number
          [: a]    | line 1: a keyword without a name
          [##nan   | line 1: expected Inf, -Inf or NaN after '##'
          [#       | line 1: the file ends in the middle of a value
          \\        | line 1: the file ends in the middle of a value
          "abc\\    | line 1: the file ends in the middle of a string
          "\\q"    | line 1: '\\q' in a string
          "\\ud800" | line 1: an incomplete surrogate pair in a string
          "\\u12x4" | line 1: '\\u12x4' in a string
          1 2      | '1 2' contains more than one value
          """)
  void invalid_values_are_rejected(String text, String reason) {
    assertThatThrownBy(() -> EdnReader.parse(text))
        .isInstanceOf(MalformedInputException.class)
        .hasMessage(reason);
  }

  @Test
  void numbers_that_are_too_long_are_rejected() {
    assertThatThrownBy(() -> EdnReader.parse("9".repeat(1_000_000)))
        .hasMessage("line 1: a number of 1,000,000 digits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "{", "#a ", "#_ ", "[#_"})
  void deep_nesting_is_rejected(String opening) {
    assertThatThrownBy(() -> EdnReader.parse(opening.repeat(100_000)))
        .isInstanceOf(MalformedInputException.class)
        .hasMessageContaining("nested deeper than 64");
  }
}
