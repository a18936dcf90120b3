package io.quorate.zookeeper.status;

import io.quorate.bytes.JsonText;
import io.quorate.server.http.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The pages of ZooKeeper's HTTP server that probes and monitoring programs read, with its names.
///
/// @param monitored what `mntr` tells
/// @param watches what `wchs` tells
/// @param access what `isro` tells
public record CommandPages(
    Supplier<Map<String, Object>> monitored,
    Supplier<Map<String, Object>> watches,
    Supplier<String> access) {
  /// Each command has a page for each of its names.
  public List<Page> pages() {
    return Stream.of(
            pages("ruok", "ruok", Map::of),
            pages("monitor", "mntr", monitored),
            pages("is_read_only", "isro", () -> Map.of("read_only", access.get().equals("ro"))),
            pages("watch_summary", "wchs", watches))
        .flatMap(List::stream)
        .toList();
  }

  private List<Page> pages(String command, String word, Supplier<Map<String, Object>> content) {
    return Stream.of(command, word)
        .distinct()
        .map(name -> Page.json("/commands/" + name, () -> text(command, content.get())))
        .toList();
  }

  private String text(String command, Map<String, Object> content) {
    Map<String, Object> fields = new LinkedHashMap<>(content);
    fields.put("command", command);
    boolean isServing = command.equals("ruok") || !access.get().equals("null");
    String error = isServing ? "null" : JsonText.quote(StatusPages.NOT_SERVING);
    return fields.entrySet().stream()
        .map(each ->
            "  %s : %s"
                .formatted(
                    JsonText.quote(each.getKey()),
                    each.getValue() instanceof String text
                        ? JsonText.quote(text)
                        : String.valueOf(each.getValue())))
        .collect(Collectors.joining(",\n", "{\n", ",\n  \"error\" : " + error + "\n}\n"));
  }
}
