package io.quorate.simulator.recording;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The runs that the library and the course lead to, as the requests that the page sends for them.
/// An exported site records their answers.
public final class LibraryRequests {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private LibraryRequests() {}

  /// Every scenario, and the changed run of every lesson, in the JSON that [Source#parse] reads.
  public static List<String> all() {
    Stream<ObjectNode> scenarios =
        Library.entries().stream()
            .filter(LibraryEntry::hasRun)
            .map(entry -> MAPPER.createObjectNode().put("scenario", entry.id()));
    Stream<ObjectNode> changes =
        MAPPER
            .readTree(Library.course())
            .get("lessons")
            .valueStream()
            .filter(lesson -> lesson.has("change"))
            .map(LibraryRequests::changed);
    return Stream.concat(scenarios, changes).map(ObjectNode::toString).distinct().toList();
  }

  /// The same request as `changeAt` of the course's page makes. A browser test compares them.
  private static ObjectNode changed(JsonNode lesson) {
    List<JsonNode> lines = lines(lesson.get("scenario").asString());
    JsonNode step = stepOf(lesson, lines);
    JsonNode change = lesson.get("change");
    ObjectNode request =
        ((ObjectNode) lines.getFirst().get("source")).retain("kind", "engine", "text");
    ObjectNode what =
        request
            .putObject("if")
            .put(
                "after", step.get("step").asInt() - (change.path("later").asBoolean(false) ? 0 : 1))
            .set("do", change.get("do"));
    if (!change.get("do").asString().contains(" ")) {
      what.set("message", step.get("message"));
    }
    return request;
  }

  /// The first step whose text has the lesson's `at`, or else the last step of the first command in
  /// the decisive chapter.
  private static JsonNode stepOf(JsonNode lesson, List<JsonNode> lines) {
    if (lesson.has("at")) {
      return lines.stream()
          .filter(line -> line.has("step"))
          .filter(step -> step.path("text").asString("").contains(lesson.get("at").asString()))
          .findFirst()
          .orElseThrow();
    }
    List<JsonNode> steps =
        lines.stream()
            .dropWhile(line -> !line.has("decisive"))
            .filter(line -> line.has("step"))
            .toList();
    JsonNode command = steps.getFirst().get("line");
    return steps.stream()
        .takeWhile(step -> step.path("line").equals(command))
        .reduce(steps.getFirst(), (_, later) -> later);
  }

  private static List<JsonNode> lines(String scenario) {
    StringBuilder text = new StringBuilder();
    try {
      Recording.of(Library.source(scenario)).writeTo(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // a builder throws none
    }
    return text.toString().lines().map(MAPPER::readTree).toList();
  }
}
