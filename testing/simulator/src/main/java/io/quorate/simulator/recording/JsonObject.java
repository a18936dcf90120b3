package io.quorate.simulator.recording;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/// An object of JSON whose fields are in the order in which they were added. What has nothing to
/// say is left out: empty texts, lists and optional values, and `false`.
final class JsonObject {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final Map<String, Object> fields = new LinkedHashMap<>();

  JsonObject with(String name, Object value) {
    switch (value) {
      case Optional<?> optional -> optional.ifPresent(present -> with(name, present));
      case String text when text.isEmpty() -> {}
      case Collection<?> collection when collection.isEmpty() -> {}
      case Map<?, ?> map when map.isEmpty() -> {}
      case Boolean flag when !flag -> {}
      default -> fields.put(name, value);
    }
    return this;
  }

  /// Adds a list even if it is empty.
  JsonObject withList(String name, Collection<?> list) {
    fields.put(name, list);
    return this;
  }

  @JsonValue
  Map<String, Object> fields() {
    return fields;
  }

  /// In one line.
  @Override
  public String toString() {
    return MAPPER.writeValueAsString(fields);
  }
}
