package io.quorate.zookeeper.status;

import io.quorate.bytes.JsonText;
import io.quorate.server.port.http.Page;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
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
    boolean isServing = command.equals("ruok") || !access.get().equals("null");
    return JsonText.object()
        .withAll(content)
        .with("command", command)
        .with("error", isServing ? null : StatusPages.NOT_SERVING)
        .toLines("  ", " : ");
  }
}
