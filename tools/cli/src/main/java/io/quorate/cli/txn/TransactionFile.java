package io.quorate.cli.txn;

import io.quorate.cli.QuotedWord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Reads the statements of a transaction from a text. A line has any number of whole statements.
/// Words are separated by white space. A word in double quotes is a string as in JSON, and one in
/// single quotes stays as it is. A word that begins with `#` begins a comment.
final class TransactionFile {
  private TransactionFile() {}

  /// @throws IllegalArgumentException with the line and the reason
  static TransactionScript parse(String text) {
    TransactionScript.Builder script = new TransactionScript.Builder();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      try {
        Iterator<String> words = words(lines.get(i)).iterator();
        while (words.hasNext()) {
          script.add(words);
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line %d: %s".formatted(i + 1, e.getMessage()), e);
      }
    }
    if (script.isEmpty()) {
      throw new IllegalArgumentException("the file contains no statements");
    }
    return script.build();
  }

  private static List<String> words(String line) {
    List<String> words = new ArrayList<>();
    int begin = afterSpace(line, 0);
    while (begin < line.length() && line.charAt(begin) != '#') {
      int end = endOfWord(line, begin);
      words.add(QuotedWord.read(line.substring(begin, end)));
      begin = afterSpace(line, end);
    }
    return words;
  }

  /// The end of a word includes what follows a closing quote without a space.
  private static int endOfWord(String line, int begin) {
    char quote = line.charAt(begin);
    int end = begin;
    if (quote == '"' || quote == '\'') {
      end++;
      while (end < line.length() && line.charAt(end) != quote) {
        end += quote == '"' && line.charAt(end) == '\\' ? 2 : 1;
      }
    }
    while (end < line.length() && !isSpace(line.charAt(end))) {
      end++;
    }
    return Math.min(end, line.length());
  }

  private static int afterSpace(String line, int from) {
    int next = from;
    while (next < line.length() && isSpace(line.charAt(next))) {
      next++;
    }
    return next;
  }

  /// Texts from web pages and word processors contain spaces that do not break lines.
  private static boolean isSpace(char each) {
    return Character.isWhitespace(each) || Character.isSpaceChar(each);
  }
}
