package io.quorate.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Of all characters that there are, by what Unicode calls them.
class ControlCharactersTest {
  private static final Pattern DIRECTION =
      Pattern.compile(
          "(LEFT-TO-RIGHT|RIGHT-TO-LEFT|POP DIRECTIONAL|FIRST STRONG|ARABIC LETTER MARK).*");

  private static IntStream all() {
    return IntStream.rangeClosed(Character.MIN_CODE_POINT, Character.MAX_CODE_POINT);
  }

  private static boolean isHarmful(int codePoint) {
    return Character.isISOControl(codePoint)
        || codePoint == 0x2028
        || codePoint == 0x2029
        || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)
        || (Character.getType(codePoint) == Character.FORMAT
            && DIRECTION.matcher(Character.getName(codePoint)).matches());
  }

  private static String escaped(int codePoint) {
    return ControlCharacters.escape("a" + Character.toString(codePoint) + "b");
  }

  @Test
  void harmful_characters_become_java_escapes() {
    assertThat(all().filter(ControlCharactersTest::isHarmful))
        .hasSize(65 + 2 + 2048 + 12)
        .allSatisfy(each -> {
          assertThat(escaped(each)).matches("a\\\\([nrt]|u[0-9a-f]{4})b");
          assertThat(unescaped(escaped(each))).isEqualTo("a" + Character.toString(each) + "b");
        });
  }

  @Test
  void other_characters_stay() {
    assertThat(
            all()
                .filter(each -> !isHarmful(each))
                .filter(each -> !escaped(each).equals("a" + Character.toString(each) + "b")))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "ключ",
        "鍵",
        "مفتاح",
        "clé",
        "👩‍👩‍👧 🏴󠁧󠁢󠁥󠁮󠁧󠁿",
        "C:\\new",
        "\\u001b",
        "a\u001b[2J\n\u202eb"
      })
  void a_text_that_is_escaped_twice_is_the_same_as_once(String text) {
    String once = ControlCharacters.escape(text);
    assertThat(ControlCharacters.escape(once)).isEqualTo(once);
  }

  @Test
  void a_pair_of_surrogates_is_a_character_and_each_alone_is_not() {
    assertThat(ControlCharacters.escape("😀\ude00\ud83d")).isEqualTo("😀\\ude00\\ud83d");
  }

  private static String unescaped(String text) {
    return text.contains("\\u")
        ? "a" + (char) Integer.parseInt(text.substring(3, 7), 16) + "b"
        : text.translateEscapes();
  }
}
