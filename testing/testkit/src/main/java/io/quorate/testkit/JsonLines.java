package io.quorate.testkit;

import io.quorate.bytes.JsonText;
import io.quorate.checker.History;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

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
    return JsonText.object()
        .with("process", operation.process())
        .with("type", type)
        .with("f", operation.name())
        .with("value", json(value))
        .toString();
  }

  private static Object json(Object value) {
    if (value instanceof Nil) {
      return new JsonText.Raw("null");
    }
    return value instanceof List<?> list
        ? list.stream().map(JsonLines::json).toList()
        : value.toString();
  }
}
