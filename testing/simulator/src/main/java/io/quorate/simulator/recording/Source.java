package io.quorate.simulator.recording;

import static java.util.stream.Collectors.joining;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What to record. It determines the run.
///
/// @param scenario the id in the [Library] if the text comes from there
/// @param engine of a script; other texts name theirs
/// @param text a scenario file; for a transaction, its command is enough; for a cluster, the first
///   line of a trace file
/// @param change what happens in addition
/// @param from the first step to record, for clusters, whose runs are long
public record Source(
    Optional<String> scenario,
    Kind kind,
    Optional<Engine> engine,
    String text,
    Optional<Change> change,
    Optional<Long> from) {
  /// The kinds of runs.
  public enum Kind {
    /// A conversation between engines.
    SCRIPT,
    /// A transaction with an atomic commit protocol.
    COMMIT,
    /// A simulated cluster.
    WORLD;

    /// Its name in JSON.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Something that happens in addition to what the text says.
  ///
  /// @param after the step after which it happens; -1 for the beginning
  /// @param action a command, such as `crash 1` or `drop`
  /// @param message the message that the action concerns, as the recording names it
  public record Change(int after, String action, Optional<String> message) {}

  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  public static Source script(Engine engine, String text) {
    return of(Kind.SCRIPT, Optional.of(engine), text);
  }

  public static Source commit(String text) {
    return of(Kind.COMMIT, Optional.empty(), text);
  }

  public static Source world(String text) {
    return of(Kind.WORLD, Optional.empty(), text);
  }

  static Source of(Kind kind, Optional<Engine> engine, String text) {
    return new Source(Optional.empty(), kind, engine, text, Optional.empty(), Optional.empty());
  }

  /// Reads a request of the console's page.
  ///
  /// @throws IllegalArgumentException if it is invalid
  public static Source parse(String json) {
    JsonNode node;
    try {
      node = MAPPER.readTree(json);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("the request is no JSON: " + e.getOriginalMessage());
    }
    Source source =
        node.has("scenario")
            ? Library.source(text(node, "scenario"))
            : of(
                word(text(node, "kind"), Kind.values(), Kind::word),
                Optional.of(node)
                    .filter(each -> each.has("engine"))
                    .map(each -> word(text(each, "engine"), Engine.values(), Engine::word)),
                text(node, "text"));
    if (source.kind == Kind.SCRIPT && source.engine.isEmpty()) {
      throw new IllegalArgumentException("a script needs an engine");
    }
    return new Source(
        source.scenario,
        source.kind,
        source.engine,
        source.text,
        node.has("if") ? Optional.of(change(node.get("if"))) : Optional.empty(),
        node.has("from") ? Optional.of(node.get("from").asLong(0)) : Optional.empty());
  }

  private static Change change(JsonNode node) {
    return new Change(
        node.path("after").asInt(-1),
        text(node, "do"),
        node.has("message") ? Optional.of(node.get("message").asString()) : Optional.empty());
  }

  static String text(JsonNode node, String name) {
    if (!node.path(name).isString()) {
      throw new IllegalArgumentException("the request has no text '%s'".formatted(name));
    }
    return node.get(name).asString();
  }

  static <T> T word(String word, T[] values, Function<T, String> name) {
    return Stream.of(values)
        .filter(each -> name.apply(each).equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'%s' is invalid: expected %s"
                    .formatted(word, Stream.of(values).map(name).collect(joining(", ")))));
  }
}
