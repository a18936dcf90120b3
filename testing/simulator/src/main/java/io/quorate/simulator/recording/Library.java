package io.quorate.simulator.recording;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The scenarios that come with the program, in sections and in the order in which they are shown.
///
/// `library.txt` lists them. A section is a line `= M7 | in English | in Chinese`; a scenario is
/// `raft/figure-7 | M11.3 | title in English | in Chinese`, with `*` after the mechanism if it
/// plays a figure of the survey. Texts without a story of their own have two columns more.
public final class Library {
  private static final String SECTION = "= ";
  private static final Library INSTANCE =
      parse(LibraryEntry.read(Library.class, "/META-INF/scenarios/library.txt"));

  private final List<JsonObject> sections = new ArrayList<>();
  private final Map<String, LibraryEntry> entries = new LinkedHashMap<>();

  private Library() {}

  private static Library parse(String text) {
    Library library = new Library();
    String section = "";
    for (String line : text.lines().filter(each -> !each.isBlank()).toList()) {
      List<String> columns = List.of(line.replaceFirst("^" + SECTION, "").split(" *\\| *"));
      if (line.startsWith(SECTION)) {
        section = columns.get(0);
        library.sections.add(
            new JsonObject()
                .with("id", section)
                .with("title", Recording.inLanguages(columns.get(1), columns.get(2))));
      } else {
        library.entries.put(columns.get(0), entry(section, columns));
      }
    }
    return library;
  }

  private static LibraryEntry entry(String section, List<String> columns) {
    boolean figure = columns.get(1).endsWith("*");
    return new LibraryEntry(
        columns.get(0),
        section,
        figure ? columns.get(1).substring(0, columns.get(1).length() - 1) : columns.get(1),
        figure,
        Recording.inLanguages(columns.get(2), columns.get(3)),
        columns.size() > 4
            ? Optional.of(Recording.inLanguages(columns.get(4), columns.get(5)))
            : Optional.empty());
  }

  /// The list for the console's page, as JSON.
  public static String json() {
    return new JsonObject()
        .withList("sections", INSTANCE.sections)
        .withList("scenarios", entries().stream().map(LibraryEntry::json).toList())
        .toString();
  }

  /// The lessons of the console's course, as JSON. Each has a scenario.
  public static String course() {
    return LibraryEntry.read(Library.class, "/META-INF/scenarios/course.json");
  }

  /// The topics of the survey in its order, as JSON. Each names its scenarios by their ids or
  /// mechanisms.
  public static String index() {
    return LibraryEntry.read(Library.class, "/META-INF/scenarios/index.json");
  }

  /// The texts of the histories of clients, which the checker takes.
  public static List<String> histories() {
    return entries().stream().filter(LibraryEntry::isHistory).map(LibraryEntry::text).toList();
  }

  static List<LibraryEntry> entries() {
    return List.copyOf(INSTANCE.entries.values());
  }

  /// @throws IllegalArgumentException if there is no such scenario
  static LibraryEntry entry(String id) {
    return Optional.ofNullable(INSTANCE.entries.get(id))
        .orElseThrow(() -> new IllegalArgumentException("there is no scenario '%s'".formatted(id)));
  }

  /// What to record for a scenario of the library.
  ///
  /// @throws IllegalArgumentException if there is no such scenario
  public static Source source(String id) {
    return entry(id).source();
  }
}
