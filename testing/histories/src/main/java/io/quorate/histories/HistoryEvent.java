package io.quorate.histories;

import io.quorate.checker.Nil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An event of a history file: a call or an answer of a process. One object is reused for all
/// events, since there are millions.
final class HistoryEvent {
  private @Nullable Object process;
  private @Nullable Object type;
  private @Nullable Object function;
  private @Nullable Object index;
  private @Nullable Object key;
  private @Nullable Object value;

  private @Nullable String repeated;

  void clear() {
    process = null;
    type = null;
    function = null;
    index = null;
    key = null;
    value = null;
    repeated = null;
  }

  /// Sets a known key. Ignores others, such as `time`.
  void put(String name, Object given) {
    switch (name) {
      case "process" -> process = once(name, process, given);
      case "type" -> type = once(name, type, given);
      case "f" -> function = once(name, function, given);
      case "index" -> index = once(name, index, given);
      case "key" -> key = once(name, key, given);
      case "value" -> value = once(name, value, given);
      default -> {}
    }
  }

  private Object once(String name, @Nullable Object before, Object given) {
    repeated = before == null ? repeated : name;
    return given;
  }

  /// A known key that occurs more than once.
  @Nullable String repeated() {
    return repeated;
  }

  @Nullable Object process() {
    return process;
  }

  @Nullable Object index() {
    return index;
  }

  boolean hasFunction() {
    return function != null;
  }

  String type() {
    return name("type", type);
  }

  String function() {
    return name("f", function);
  }

  /// The value, or a pair if the event has a separate key.
  Object value() {
    Object given = value == null ? Nil.NIL : value;
    return key == null ? given : List.of(key, given);
  }

  private static String name(String what, @Nullable Object given) {
    return switch (given) {
      case Keyword(var name) -> name;
      case String name -> name;
      case null -> throw new IllegalArgumentException("an event without " + what);
      default -> throw new IllegalArgumentException("%s is %s, not a name".formatted(what, given));
    };
  }
}
