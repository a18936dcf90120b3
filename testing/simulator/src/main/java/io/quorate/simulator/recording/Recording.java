package io.quorate.simulator.recording;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// A run as lines of JSON, which the console plays. `docs/internals/scenarios.md` describes them.
public final class Recording {
  /// Names this format and its version.
  private static final String FORMAT = "quorate-recording-1";

  private static final int HASH_BYTES = 8;

  private final String hash;
  private final JsonObject head;
  private final List<String> lines;

  /// @param head without format and hash
  Recording(String hash, JsonObject head, List<String> lines) {
    this.hash = hash;
    this.head = head;
    this.lines = List.copyOf(lines);
  }

  /// Runs a text and records what happens.
  ///
  /// @throws IllegalArgumentException if the text is invalid
  public static Recording of(Source source) {
    return switch (source.kind()) {
      case SCRIPT -> ScriptRecorder.record(source);
      case COMMIT -> CommitRecorder.record(source);
      case WORLD -> WorldRecorder.record(source);
    };
  }

  /// A hash of everything that happens. Two runs of one text have the same.
  public String hash() {
    return hash;
  }

  public void writeTo(Appendable out) throws IOException {
    JsonObject first = new JsonObject().with("format", FORMAT).with("hash", hash);
    head.fields().forEach(first::with);
    out.append(first.toString()).append('\n');
    for (String line : lines) {
      out.append(line).append('\n');
    }
  }

  /// @param text with the outcomes of this run
  /// @param steps the number of steps of the whole run
  static JsonObject head(Source source, String text, List<String> lanes, long steps) {
    // With a change, it is no longer the scenario of the library.
    Optional<String> scenario = source.scenario().filter(_ -> source.change().isEmpty());
    return new JsonObject()
        .with(
            "source",
            new JsonObject()
                .with("scenario", scenario)
                .with("kind", source.kind().word())
                .with("engine", source.engine().map(Engine::word))
                .with("text", text))
        .with("title", source.scenario().map(id -> Library.entry(id).title()))
        .withList("lanes", lanes)
        .with("steps", steps);
  }

  static String hash(List<String> steps) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      steps.forEach(step -> digest.update(step.getBytes(UTF_8)));
      return HexFormat.of().formatHex(digest.digest(), 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Milliseconds with three decimals.
  static double millis(long nanos) {
    long micros = nanos / 1000;
    return micros / 1000.0;
  }

  static JsonObject inLanguages(String english, String chinese) {
    return new JsonObject().with("en", english).with("zh", chinese.isEmpty() ? english : chinese);
  }

  static String verdict(String verdict, List<String> why) {
    return new JsonObject().with("verdict", verdict).withList("why", why).toString();
  }
}
