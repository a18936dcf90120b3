package io.quorate.simulator.playground;

import io.quorate.simulator.workload.ReadLevel;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// A few moves that can be made in any order, and the read levels to try them with.
///
/// A sequence of moves is a text with one digit for each, which is its index in `options`.
record Playground(String id, List<String> keys, List<ReadLevel> levels, List<Option> options) {

  /// @param times how often the move can be made
  /// @param after the index of a move that must have been made before
  record Option(Move move, int times, OptionalInt after) {}

  static Playground parse(JsonNode json) {
    return new Playground(
        json.get("id").asString(),
        json.get("keys").propertyNames().stream().toList(),
        json.get("levels").valueStream().map(word -> level(word.asString())).toList(),
        json.get("moves").valueStream().map(Playground::option).toList());
  }

  private static ReadLevel level(String word) {
    return Stream.of(ReadLevel.values())
        .filter(level -> level.word().equals(word))
        .findFirst()
        .orElseThrow();
  }

  private static Option option(JsonNode json) {
    return new Option(Move.parse(json), json.path("times").asInt(1), json.path("after").asIntOpt());
  }

  /// The outcome of the last move of each possible sequence.
  SortedMap<String, Frame> frames(ReadLevel level) {
    SortedMap<String, Frame> frames = new TreeMap<>();
    for (String moves : completions("").toList()) {
      try (Play play = new Play(level, keys)) {
        for (int made = 1; made <= moves.length(); made++) {
          String sequence = moves.substring(0, made);
          frames.put(sequence, play.make(last(sequence)));
        }
      }
    }
    return frames;
  }

  Move last(String moves) {
    return options.get(moves.charAt(moves.length() - 1) - '0').move();
  }

  /// All sequences that begin with these moves and leave no move to make.
  private Stream<String> completions(String moves) {
    int[] next = IntStream.range(0, options.size()).filter(each -> allows(moves, each)).toArray();
    return next.length == 0
        ? Stream.of(moves)
        : IntStream.of(next).boxed().flatMap(each -> completions(moves + each));
  }

  private boolean allows(String moves, int index) {
    Option option = options.get(index);
    return count(moves, index) < option.times()
        && option.after().stream().allMatch(earlier -> count(moves, earlier) > 0);
  }

  private static long count(String moves, int index) {
    return moves.chars().filter(digit -> digit - '0' == index).count();
  }
}
