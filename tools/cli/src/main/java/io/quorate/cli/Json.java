package io.quorate.cli;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Converts results to JSON. Records become objects with the names of their components.
public final class Json {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private Json() {}

  /// In one line, for programs.
  public static String line(Object value) {
    return MAPPER.writeValueAsString(value);
  }

  /// Indented, for people.
  public static String pretty(Object value) {
    return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
  }

  public static <T> T read(String text, Class<T> type) {
    return MAPPER.readValue(text, type);
  }

  /// A line `"path" : value` for each value, such as `"keyspaces.0.name" : "orders"`.
  static List<String> fields(Object value) {
    List<String> lines = new ArrayList<>();
    addFields("", MAPPER.valueToTree(value), lines);
    return lines;
  }

  private static void addFields(String path, JsonNode value, List<String> lines) {
    String prefix = path.isEmpty() ? "" : path + ".";
    if (value.isObject()) {
      value.properties().forEach(each -> addFields(prefix + each.getKey(), each.getValue(), lines));
    } else if (value.isArray()) {
      for (int i = 0; i < value.size(); i++) {
        addFields(prefix + i, value.get(i), lines);
      }
    } else {
      lines.add(line(path) + " : " + value);
    }
  }
}
