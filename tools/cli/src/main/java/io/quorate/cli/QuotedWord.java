package io.quorate.cli;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/// A word in a text that commands read: in double quotes a string as in JSON, in single quotes as
/// it is.
public final class QuotedWord {
  private static final JsonMapper STRINGS =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS).build();

  /// What word processors make of quotes.
  private static final String TYPOGRAPHIC_QUOTES = "“”„‘’";

  private static final Pattern WORD =
      Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*\"\\S*|'[^']*'\\S*|\\S+");

  private QuotedWord() {}

  /// The words of a line.
  ///
  /// @throws IllegalArgumentException as [#read]
  public static List<String> ofLine(String line) {
    return WORD.matcher(line).results().map(MatchResult::group).map(QuotedWord::read).toList();
  }

  /// The word that a text with quotes stands for.
  ///
  /// @param written not empty
  /// @throws IllegalArgumentException if it has quotes in other places, or escapes that JSON does
  ///   not have
  public static String read(String written) {
    char first = written.charAt(0);
    int last = written.length() - 1;
    if (first == '"' && last > 0) {
      try {
        return STRINGS.readValue(written, String.class);
      } catch (JacksonException e) {
        throw new IllegalArgumentException(
            "%s is not a string as in JSON: %s".formatted(written, e.getOriginalMessage()), e);
      }
    } else if (first == '\'' && last > 0 && written.indexOf('\'', 1) == last) {
      return written.substring(1, last);
    } else if (written.indexOf('"') >= 0
        || written.indexOf('\'') >= 0
        || TYPOGRAPHIC_QUOTES.indexOf(first) >= 0) {
      throw new IllegalArgumentException(
          "%s has wrong quotes: put ' or \" around the whole word".formatted(written));
    }
    return written;
  }
}
