package io.quorate.simulator.playground;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.simulator.workload.ReadLevel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The playgrounds that come with the program, as JSON for the console's page.
///
/// `playgrounds.json` has their moves, texts and challenges. `timing.json` has the results of the
/// timing experiment, which take long to compute; `TimingTableTest` writes that file.
public final class Playgrounds {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  /// A table takes some hundred runs, so it is computed once.
  private static final Map<Table, String> COMPUTED = new ConcurrentHashMap<>();

  /// Names the outcomes of one playground with one read level.
  public record Table(String playground, String level) {}

  private Playgrounds() {}

  /// The moves, texts and challenges of all playgrounds.
  public static String json() {
    return read("playgrounds.json");
  }

  /// The availability for each broadcast time, election timeout and time between failures.
  public static String timing() {
    return read("timing.json");
  }

  /// All tables that [#outcomes] has.
  public static List<Table> tables() {
    return all().stream()
        .flatMap(each -> each.levels().stream().map(level -> new Table(each.id(), level.word())))
        .toList();
  }

  /// An object with the outcome of each sequence of moves.
  ///
  /// @throws IllegalArgumentException if there is no such table
  public static String outcomes(Table table) {
    return COMPUTED.computeIfAbsent(table, Playgrounds::compute);
  }

  private static String compute(Table table) {
    for (Playground playground : all()) {
      for (ReadLevel level : playground.levels()) {
        if (table.equals(new Table(playground.id(), level.word()))) {
          ObjectNode json = MAPPER.createObjectNode();
          playground.frames(level).forEach((moves, frame) -> json.set(moves, frame.json()));
          return json.toString();
        }
      }
    }
    throw new IllegalArgumentException(
        "there is no playground '%s' with the level '%s'"
            .formatted(table.playground(), table.level()));
  }

  /// The playgrounds that have moves.
  static List<Playground> all() {
    return MAPPER
        .readTree(json())
        .get("playgrounds")
        .valueStream()
        .filter(each -> each.has("moves"))
        .map(Playground::parse)
        .toList();
  }

  private static String read(String name) {
    try (InputStream in = Playgrounds.class.getResourceAsStream("/META-INF/scenarios/" + name)) {
      return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
