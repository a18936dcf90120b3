package io.quorate.bytes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Writes JSON where no library is loaded, as in the server. An instance is an object whose members
/// keep their order; [#toString] writes it in one line.
public final class JsonText {
  /// A value that is JSON already, and is written unchanged.
  public record Raw(String json) {}

  private record Member(String quotedName, String json) {}

  private final List<Member> members = new ArrayList<>();

  private JsonText() {}

  public static JsonText object() {
    return new JsonText();
  }

  /// Adds a member to this object.
  ///
  /// @param value see [#of]
  public JsonText with(String name, @Nullable Object value) {
    members.add(new Member(quote(name), of(value)));
    return this;
  }

  public JsonText withAll(Map<?, ?> values) {
    values.forEach((name, value) -> with(String.valueOf(name), value));
    return this;
  }

  /// Writes null, a boolean, a finite number, a collection, a map, a [JsonText] or a [Raw]. Any
  /// other value becomes a string.
  public static String of(@Nullable Object value) {
    if (value == null
        || value instanceof Boolean
        || value instanceof JsonText
        || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
      return String.valueOf(value);
    } else if (value instanceof Raw raw) {
      return raw.json();
    } else if (value instanceof Map<?, ?> map) {
      return object().withAll(map).toString();
    } else if (value instanceof Collection<?> elements) {
      StringJoiner array = new StringJoiner(",", "[", "]");
      elements.forEach(element -> array.add(of(element)));
      return array.toString();
    }
    return quote(value.toString());
  }

  /// The text as a string of JSON, in quotation marks.
  public static String quote(String text) {
    return '"' + ControlCharacters.escape(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }

  /// Writes one member per line, for pages that scripts search in another system's layout.
  ///
  /// @param colon with the spaces around it
  public String toLines(String indent, String colon) {
    return join(new StringJoiner(",\n" + indent, "{\n" + indent, "\n}\n"), colon);
  }

  @Override
  public String toString() {
    return join(new StringJoiner(",", "{", "}"), ":");
  }

  private String join(StringJoiner text, String colon) {
    for (Member member : members) {
      text.add(member.quotedName() + colon + member.json());
    }
    return text.toString();
  }
}
