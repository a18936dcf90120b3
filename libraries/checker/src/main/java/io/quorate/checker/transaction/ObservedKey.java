package io.quorate.checker.transaction;

import java.util.List;

/// A key of a history, and the longest list that somebody has read from it.
final class ObservedKey {
  final int number;
  final Object name;
  Form form = Form.UNKNOWN;
  List<?> longest = List.of();

  /// The step that read the longest list.
  int longestReader = Writes.NONE;

  /// The number of the initial value of a register, if somebody wrote that.
  int initialNumber = ValueNumbers.NONE;

  /// What a key holds. It is not known before the first write or the first read of a value.
  enum Form {
    UNKNOWN,
    REGISTER,
    LIST
  }

  ObservedKey(int number, Object name) {
    this.number = number;
    this.name = name;
  }

  /// The name in a sentence.
  String label() {
    return name instanceof Number ? "key " + name : name.toString();
  }
}
