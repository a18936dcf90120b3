package io.quorate.testkit;

import io.quorate.checker.History;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Formats a history for `quorate check`: one JSON object for each call and each answer.
final class JsonLines {
  private JsonLines() {}

  static List<String> of(History history) {
    SortedMap<Integer, String> lines = new TreeMap<>();
    for (Operation each : history.operations()) {
      lines.put(each.call(), line(each, "invoke", each.argument()));
      if (!each.pending()) {
        lines.put(each.answer(), line(each, "ok", each.result()));
      }
    }
    return List.copyOf(lines.values());
  }

  private static String line(Operation operation, String type, Object value) {
    return "{\"process\": %d, \"type\": \"%s\", \"f\": \"%s\", \"value\": %s}"
        .formatted(operation.process(), type, operation.name(), json(value));
  }

  private static String json(Object value) {
    if (value instanceof Nil) {
      return "null";
    }
    return value instanceof List<?> list
        ? list.stream().map(JsonLines::json).collect(Collectors.joining(", ", "[", "]"))
        : quoted(value.toString());
  }

  /// A damaged store may return any text.
  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each < ' ' || each == '"' || each == '\\') {
        quoted.append("\\u%04x".formatted((int) each));
      } else {
        quoted.append(each);
      }
    }
    return quoted.append('"').toString();
  }
}
