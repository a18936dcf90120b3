package io.quorate.histories;

import io.quorate.server.flags.NearestName;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The value of `--model`: one level or several session guarantees, and an object, such as
/// `linearizable:register` or `monotonic-reads+read-your-writes:kv`.
///
/// @param words the names of the levels; empty for `strongest`
/// @param object nothing if the file has to show it
public record ModelName(List<String> words, Optional<ObjectKind> object) {
  /// The name that asks for the strongest level of a history.
  public static final String STRONGEST = "strongest";

  private static final Set<Level> COMBINABLE =
      EnumSet.of(
          Level.READ_YOUR_WRITES,
          Level.MONOTONIC_READS,
          Level.MONOTONIC_WRITES,
          Level.WRITES_FOLLOW_READS);

  /// @throws AmbiguousNameException if a name has several meanings
  /// @throws IllegalArgumentException if it is not valid, with the valid names
  public static ModelName parse(String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    int colon = name.indexOf(':');
    String levels = colon < 0 ? name : name.substring(0, colon);
    Optional<ObjectKind> object =
        colon < 0 ? Optional.empty() : Optional.of(object(name.substring(colon + 1)));
    if (levels.equals(STRONGEST)) {
      return new ModelName(List.of(), object);
    }
    ModelName parsed = new ModelName(List.of(levels.split("\\+", -1)), object);
    parsed.words.forEach(ModelName::requireKnown);
    object.ifPresent(parsed::levels);
    return parsed;
  }

  private static ObjectKind object(String word) {
    List<String> known = Stream.of(ObjectKind.values()).map(ObjectKind::word).toList();
    return ObjectKind.named(word)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--model has the unknown object '%s'%s: expected %s"
                    .formatted(word, suggestion(word, known), String.join(", ", known))));
  }

  private static void requireKnown(String word) {
    Optional<AmbiguousName> ambiguous = AmbiguousName.named(word);
    if (ambiguous.isPresent()) {
      throw new AmbiguousNameException(ambiguous.get());
    }
    if (named(word).findAny().isPresent()) {
      return;
    }
    if (ObjectKind.named(word).isPresent()) {
      throw new IllegalArgumentException(
          "--model '%s' has no level: use %s:%s".formatted(word, Level.LINEARIZABLE.word(), word));
    }
    List<String> known =
        Stream.concat(Stream.of(Level.values()).map(Level::word), Stream.of(STRONGEST))
            .distinct()
            .toList();
    List<String> similar = new ArrayList<>(known);
    AmbiguousName.ALL.forEach(each -> similar.add(each.word()));
    throw new IllegalArgumentException(
        "--model '%s' is unknown%s: expected %s"
            .formatted(word, suggestion(word, similar), String.join(", ", known)));
  }

  private static String suggestion(String word, List<String> known) {
    return NearestName.of(word, known)
        .map(nearest -> " (did you mean '" + nearest + "'?)")
        .orElse("");
  }

  /// The levels with a name: at most one for single operations and one for transactions.
  private static Stream<Level> named(String word) {
    return Stream.of(Level.values())
        .filter(level -> level.word().equals(word) || level.otherNames().contains(word));
  }

  public boolean isStrongest() {
    return words.isEmpty();
  }

  /// All levels that the name can stand for.
  public List<Level> allLevels() {
    return words.stream()
        .flatMap(ModelName::named)
        .filter(level -> object.isEmpty() || level.appliesTo(object.get()))
        .toList();
  }

  /// The levels that the name stands for if a history is one of this object.
  ///
  /// @throws IllegalArgumentException if the object does not have one of the levels
  Set<Level> levels(ObjectKind kind) {
    Set<Level> levels =
        words.stream()
            .map(word -> level(word, kind))
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(Level.class)));
    if (levels.size() > 1 && !COMBINABLE.containsAll(levels)) {
      throw new IllegalArgumentException(
          "only session guarantees can be combined: "
              + String.join(", ", COMBINABLE.stream().map(Level::word).toList()));
    }
    return levels;
  }

  private static Level level(String word, ObjectKind kind) {
    return named(word)
        .filter(level -> level.appliesTo(kind))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s is no level of %s; it has %s"
                    .formatted(
                        word,
                        kind.word(),
                        String.join(", ", Level.of(kind).stream().map(Level::word).toList()))));
  }

  /// The complete name for an object.
  String text(ObjectKind kind) {
    String levels =
        isStrongest()
            ? STRONGEST
            : String.join("+", levels(kind).stream().map(Level::word).toList());
    return levels + ":" + kind.word();
  }
}
