package io.quorate.simulator.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.checker.Model;
import io.quorate.protocol.scenario.Script;
import io.quorate.simulator.recording.Source.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.Stream;

/// A scenario that comes with the program. The beginning of its id names the protocol.
///
/// @param section the id of the section that it is shown in
/// @param mechanism an id of `docs/internals/mechanisms.md`
/// @param figure whether it plays a figure of the survey
/// @param title in English and Chinese
/// @param story likewise, if the text itself has none
record LibraryEntry(
    String id,
    String section,
    String mechanism,
    boolean figure,
    JsonObject title,
    Optional<JsonObject> story) {
  private static final String HISTORY = "history";
  private static final String PLAYGROUND = "play";

  private String folder() {
    return id.substring(0, id.indexOf('/'));
  }

  private Optional<Engine> engine() {
    return Stream.of(Engine.values()).filter(each -> each.word().equals(folder())).findFirst();
  }

  private Kind kind() {
    return folder().equals(Kind.WORLD.word())
        ? Kind.WORLD
        : engine().isPresent() ? Kind.SCRIPT : Kind.COMMIT;
  }

  /// Whether it is a history of clients, which has no run.
  boolean isHistory() {
    return folder().equals(HISTORY);
  }

  /// Whether it is a playground, which has a page of its own instead of a text.
  boolean isPlayground() {
    return folder().equals(PLAYGROUND);
  }

  boolean hasRun() {
    return !isHistory() && !isPlayground();
  }

  Source source() {
    if (!hasRun()) {
      throw new IllegalArgumentException(
          "'%s' is a %s and cannot be played".formatted(id, isHistory() ? HISTORY : "playground"));
    }
    return new Source(
        Optional.of(id), kind(), engine(), text(), Optional.empty(), Optional.empty());
  }

  /// The files belong to the modules of what they describe.
  String text() {
    String file = "/META-INF/scenarios/" + id + ".txt";
    if (isHistory()) {
      return read(
          Model.class, "example-histories/figure-" + id.substring(id.indexOf('/') + 1) + ".edn");
    }
    return read(engine().isPresent() ? Script.class : LibraryEntry.class, file);
  }

  static String read(Class<?> owner, String file) {
    try (InputStream in = owner.getResourceAsStream(file)) {
      if (in == null) {
        throw new IllegalStateException(file + " is missing");
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  JsonObject json() {
    JsonObject json =
        new JsonObject()
            .with("id", id)
            .with("section", section)
            .with("mechanism", mechanism)
            .with("figure", figure);
    if (!hasRun()) {
      json.with("kind", folder());
    } else {
      json.with("kind", kind().word()).with("engine", engine().map(Engine::word));
    }
    String text = isPlayground() ? "" : text();
    return json.with("title", title)
        .with("story", story.orElseGet(() -> firstChapter(text)))
        .with("text", isHistory() ? text : "");
  }

  private static JsonObject firstChapter(String text) {
    Script.Chapter chapter = Script.parse(text).chapters().getFirst();
    return Recording.inLanguages(chapter.english(), chapter.chinese());
  }
}
