package io.quorate.protocol.scenario;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;

/// Configurations in the format of scenarios and of their `toString`: `{1,2,3}`, `{1,2,3}+{4}`,
/// `{1,2,3}->{1,4,5}`.
public final class MembersText {
  private MembersText() {}

  /// @throws IllegalArgumentException if the text has another format
  public static Configuration parse(String text) {
    int arrow = text.indexOf("->");
    String target = arrow < 0 ? text : text.substring(arrow + 2);
    int plus = target.indexOf('+');
    return new Configuration(
        set(plus < 0 ? target : target.substring(0, plus), text),
        arrow < 0 ? List.of() : set(text.substring(0, arrow), text),
        plus < 0 ? List.of() : set(target.substring(plus + 1), text));
  }

  private static List<NodeId> set(String part, String text) {
    if (!part.startsWith("{") || !part.endsWith("}")) {
      throw new IllegalArgumentException("'%s' are no members such as {1,2,3}".formatted(text));
    }
    List<NodeId> nodes = new ArrayList<>();
    if (part.length() > 2) {
      for (String word : part.substring(1, part.length() - 1).split(",", -1)) {
        nodes.add(Words.node(word));
      }
    }
    return nodes;
  }
}
