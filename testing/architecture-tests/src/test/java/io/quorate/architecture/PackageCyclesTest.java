package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// No package depends on itself through other packages, apart from the cycles that are listed here.
class PackageCyclesTest {
  private static final String OWN = "io.quorate.";

  private static final List<Set<String>> ALLOWED =
      List.of(
          // Sealed families, whose members are in the packages of their protocols or features.
          Set.of(
              "protocol",
              "protocol.leadership",
              "protocol.multipaxos",
              "protocol.paxos",
              "protocol.raft",
              "protocol.scenario",
              "protocol.zab"),
          Set.of("protocol.commit", "protocol.commit.decisionlog"),

          // A released package has both the types that its implementation uses, and the class that
          // creates the implementation.
          Set.of("jta", "jta.cluster", "jta.commit", "jta.database", "jta.xa"),
          Set.of("kv", "kv.mvcc"));

  @Test
  void there_are_only_the_known_cycles() {
    assertThat(cycles(dependencies())).containsExactlyInAnyOrderElementsOf(ALLOWED);
  }

  @Test
  void each_layer_of_the_runtime_uses_only_those_below() {
    dependencies()
        .forEach((layer, used) -> {
          if (layer.startsWith("runtime")) {
            assertThat(RuntimeLayers.FROM_BOTTOM).contains(layer);
            assertThat(used)
                .as("what %s uses", layer)
                .noneMatch(other ->
                    RuntimeLayers.FROM_BOTTOM.indexOf(other)
                        > RuntimeLayers.FROM_BOTTOM.indexOf(layer));
          }
        });
  }

  /// The page lists the areas from the top. The package `flags` belongs to another module.
  @Test
  void each_area_of_the_server_uses_only_those_below() throws IOException {
    String page = Files.readString(Project.folder("server").resolve("../../ARCHITECTURE.md"));
    String section = page.split("\n## The server\n", 2)[1].split("\n## ", 2)[0];
    List<String> fromTop =
        Pattern.compile("(?m)^\\| `([a-z]+)` ")
            .matcher(section)
            .results()
            .map(row -> row.group(1))
            .collect(Collectors.toCollection(ArrayList::new));
    fromTop.addFirst("");
    fromTop.add("flags");
    dependencies()
        .forEach((own, used) ->
            areaOf(own)
                .ifPresent(area -> {
                  assertThat(fromTop).contains(area);
                  assertThat(used.stream().flatMap(other -> areaOf(other).stream()))
                      .as("what %s uses", own)
                      .isSubsetOf(fromTop.subList(fromTop.indexOf(area), fromTop.size()));
                }));
  }

  private static Optional<String> areaOf(String name) {
    String[] parts = (name + ".").split("\\.", -1);
    return parts[0].equals("server") ? Optional.of(parts[1]) : Optional.empty();
  }

  @Test
  void a_cycle_is_found_without_the_packages_that_only_lead_to_it() {
    Map<String, Set<String>> graph =
        Map.of("top", Set.of("a"), "a", Set.of("b"), "b", Set.of("c", "bottom"), "c", Set.of("a"));
    assertThat(cycles(graph)).containsExactly(Set.of("a", "b", "c"));
  }

  /// The other packages that the classes of each package name.
  private static Map<String, Set<String>> dependencies() {
    Map<String, Set<String>> graph = new TreeMap<>();
    for (String module : Project.shippedModules()) {
      Path classes = Project.folder(module).resolve("target/classes");
      for (Path file : Project.classFiles(module)) {
        String type =
            classes.relativize(file).toString().replaceFirst("\\.class$", "").replace('/', '.');
        if (type.startsWith(OWN)) {
          String own = packageOf(type);
          RuntimeLayers.withoutOwnerOfSettings(ReferencedNames.of(Project.bytes(file))).stream()
              .filter(name -> name.startsWith(OWN))
              .map(PackageCyclesTest::packageOf)
              .filter(other -> !other.equals(own))
              .forEach(graph.computeIfAbsent(own, _ -> new TreeSet<>())::add);
        }
      }
    }
    return graph;
  }

  /// The package of a type or member; in the runtime's released package, its
  /// [layer][RuntimeLayers].
  private static String packageOf(String name) {
    int dot = name.lastIndexOf('.');
    String own = name.substring(OWN.length()).replaceFirst("\\.[^.]*$", "");
    return own.equals("runtime") ? RuntimeLayers.ofReleasedPackage(name.substring(dot + 1)) : own;
  }

  /// The largest sets of packages that all reach each other.
  private static Set<Set<String>> cycles(Map<String, Set<String>> graph) {
    return graph.keySet().stream()
        .map(start ->
            reachable(graph, start).stream()
                .filter(other -> reachable(graph, other).contains(start))
                .collect(Collectors.toSet()))
        .filter(cycle -> !cycle.isEmpty())
        .collect(Collectors.toSet());
  }

  private static Set<String> reachable(Map<String, Set<String>> graph, String start) {
    Set<String> reached = new TreeSet<>();
    ArrayDeque<String> next = new ArrayDeque<>(graph.getOrDefault(start, Set.of()));
    while (!next.isEmpty()) {
      String each = next.remove();
      if (reached.add(each)) {
        next.addAll(graph.getOrDefault(each, Set.of()));
      }
    }
    return reached;
  }
}
