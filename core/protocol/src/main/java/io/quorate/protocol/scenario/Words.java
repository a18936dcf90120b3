package io.quorate.protocol.scenario;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import java.util.List;
import java.util.stream.Stream;

/// Reads the words of a command, one after the other. What is missing or wrong is an
/// [IllegalArgumentException] for the author of the text.
final class Words {
  private static final long MILLIS_MOST = 24 * 60 * 60 * 1000;

  private final List<String> words;
  private int next;

  Words(List<String> words) {
    this.words = words;
  }

  boolean isAtEnd() {
    return next == words.size();
  }

  /// Skips the next word if it is this one.
  boolean skip(String word) {
    boolean found = !isAtEnd() && words.get(next).equals(word);
    next += found ? 1 : 0;
    return found;
  }

  /// @param what names the word in the error if there is none
  String next(String what) {
    if (isAtEnd()) {
      throw new IllegalArgumentException("'%s' needs %s".formatted(String.join(" ", words), what));
    }
    return words.get(next++);
  }

  NodeId node() {
    return node(next("a node such as 1"));
  }

  /// A node's number, which is written in hexadecimal.
  static NodeId node(String word) {
    return new NodeId(number(word, 16, "node such as 1"));
  }

  long number(String what) {
    return number(next("a " + what), 10, what);
  }

  static long number(String word, int radix, String what) {
    try {
      return Long.parseLong(word, radix);
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException("'%s' is no %s".formatted(word, what));
    }
  }

  Timer timer() {
    String word = next("a timer such as election");
    return Stream.of(Timer.values())
        .filter(timer -> name(timer).equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is no timer; there are %s"
                    .formatted(word, Stream.of(Timer.values()).map(Words::name).toList())));
  }

  /// The name of a timer in a scenario.
  static String name(Timer timer) {
    return switch (timer) {
      case ELECTION -> "election";
      case HEARTBEAT -> "heartbeat";
      case CHECK_QUORUM -> "check_quorum";
      case NEXT_ROUND -> "next_round";
    };
  }

  /// A term, or a ballot such as `2.1`.
  Engine.Epoch epoch() {
    String word = next("a term such as 2");
    int dot = word.indexOf('.');
    return dot < 0
        ? new Engine.Epoch(number(word, 10, "term"))
        : new Engine.Epoch(
            number(word.substring(0, dot), 10, "ballot"), node(word.substring(dot + 1)));
  }

  /// A time such as `+500ms`, in nanoseconds.
  long time() {
    String word = next("a time such as +500ms");
    if (!word.startsWith("+") || !word.endsWith("ms")) {
      throw new IllegalArgumentException("'%s' is no time such as +500ms".formatted(word));
    }
    long millis = number(word.substring(1, word.length() - 2), 10, "time such as +500ms");
    if (millis < 0 || millis > MILLIS_MOST) {
      throw new IllegalArgumentException("'%s' is longer than a day".formatted(word));
    }
    return 1_000_000 * millis;
  }

  List<String> rest() {
    List<String> rest = words.subList(next, words.size());
    next = words.size();
    return rest;
  }

  void requireEnd() {
    if (!isAtEnd()) {
      throw new IllegalArgumentException("'%s' is unexpected".formatted(words.get(next)));
    }
  }
}
