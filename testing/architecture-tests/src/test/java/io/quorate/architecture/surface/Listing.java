package io.quorate.architecture.surface;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Named things, each with its parts, such as types with their methods. As text, a thing is a line,
/// and its parts are indented lines below it.
final class Listing {
  private static final String INDENT = "  ";
  private static final String HOW_TO_UPDATE =
      "# SurfaceTest compares this file with the build; with -Dquorate.rewrite=true it adds what is new.";

  private final SortedMap<String, SortedSet<String>> parts = new TreeMap<>();

  static Listing read(Path file) throws IOException {
    Listing listing = new Listing();
    String thing = "";
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      if (line.startsWith(INDENT)) {
        listing.add(thing, line.strip());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        thing = line;
        listing.add(thing);
      }
    }
    return listing;
  }

  void add(String thing) {
    var _ = parts.computeIfAbsent(thing, _ -> new TreeSet<>());
  }

  void add(String thing, String part) {
    add(thing);
    var _ = parts.get(thing).add(part);
  }

  void addAll(String thing, Collection<String> more) {
    add(thing);
    var _ = parts.get(thing).addAll(more);
  }

  Collection<String> things() {
    return parts.keySet();
  }

  boolean has(String thing, String part) {
    return parts.containsKey(thing) && parts.get(thing).contains(part);
  }

  /// The parts that meet a condition, with their things.
  List<String> parts(Predicate<String> condition) {
    return parts.entrySet().stream()
        .flatMap(thing ->
            thing.getValue().stream().filter(condition).map(part -> thing.getKey() + ": " + part))
        .toList();
  }

  /// What this has and the other one lacks: things, and parts with their things.
  SortedSet<String> without(Listing other) {
    SortedSet<String> missing = new TreeSet<>();
    parts.forEach((thing, own) -> {
      SortedSet<String> others = other.parts.get(thing);
      if (others == null) {
        missing.add(thing);
      } else {
        own.stream()
            .filter(part -> !others.contains(part))
            .forEach(part -> missing.add(thing + ": " + part));
      }
    });
    return missing;
  }

  void write(Path file, String comment) throws IOException {
    StringBuilder text =
        new StringBuilder("# ").append(comment).append('\n').append(HOW_TO_UPDATE).append('\n');
    parts.forEach((thing, own) -> {
      text.append('\n').append(thing).append('\n');
      own.forEach(part -> text.append(INDENT).append(part).append('\n'));
    });
    Files.createDirectories(file.resolveSibling("."));
    Files.write(file, text.toString().getBytes(UTF_8));
  }
}
