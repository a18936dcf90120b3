package io.quorate.cli;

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
}
