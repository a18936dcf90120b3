package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The launcher starts a server without the jars in `tool-jars.txt`. The compiler cannot check that
/// it needs none of them, because the module `app` also has the list of all commands.
class ServerClassPathTest {
  private static final List<String> TOOL_JARS =
      Project.text("app/src/main/jvm/tool-jars.txt")
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();

  private record OwnClass(String module, Path file) {}

  private static final Map<String, OwnClass> CLASSES = ownClasses();

  /// A server uses `cli` for its standard output.
  @Test
  void a_server_has_no_jar_of_tools_or_testing_but_cli() {
    assertThat(ModuleMap.read().reachable("app"))
        .filteredOn(module -> isIn("tools", module) || isIn("testing", module))
        .filteredOn(module -> !TOOL_JARS.contains("quorate-" + module))
        .containsExactly("cli");
  }

  /// No class names the port for ZooKeeper's clients, which is a service.
  @Test
  void a_server_reaches_no_class_of_a_jar_that_it_lacks() {
    Set<String> roots = new HashSet<>(Set.of("io.quorate.app.ServerMain"));
    CLASSES.forEach((name, own) -> {
      if (own.module().equals("zookeeper")) {
        roots.add(name);
      }
    });
    assertThat(jarsReachedFrom(roots))
        .containsKeys("quorate-server", "logback-core")
        .doesNotContainKeys(TOOL_JARS.toArray(String[]::new));
  }

  @Test
  void the_use_of_tools_and_their_libraries_is_detected() {
    assertThat(jarsReachedFrom(Set.of("io.quorate.app.Main")))
        .containsKeys("quorate-simulator", "quorate-testkit", "picocli", "jackson-databind");
  }

  private static boolean isIn(String folder, String module) {
    return Project.folder(module).getParent().endsWith(folder);
  }

  /// Each jar with the first class that is reached in it. Classes of libraries are not followed.
  private static Map<String, String> jarsReachedFrom(Set<String> roots) {
    Map<String, String> jars = new TreeMap<>();
    Set<String> seen = new HashSet<>(roots);
    ArrayDeque<String> next = new ArrayDeque<>(roots);
    while (!next.isEmpty()) {
      String name = next.remove();
      OwnClass own = CLASSES.get(name);
      if (own == null) {
        library(name).ifPresent(jar -> jars.putIfAbsent(jar, name));
        continue;
      }
      jars.putIfAbsent("quorate-" + own.module(), name);
      for (String used : ReferencedNames.of(Project.bytes(own.file()))) {
        if (!used.contains("#") && seen.add(used)) {
          next.add(used);
        }
      }
    }
    return jars;
  }

  /// The name of the jar with a class, without its version; absent for a class of the JDK.
  private static Optional<String> library(String name) {
    return Optional.ofNullable(ClassLoader.getSystemResource(name.replace('.', '/') + ".class"))
        .filter(url -> url.getProtocol().equals("jar"))
        .map(URL::getPath)
        .map(path -> path.replaceFirst(".*/([^/]+?)-\\d[^/]*\\.jar!.*", "$1"));
  }

  private static Map<String, OwnClass> ownClasses() {
    Map<String, OwnClass> classes = new HashMap<>();
    for (String module : Project.shippedModules()) {
      Path folder = Project.folder(module).resolve("target/classes");
      for (Path file : Project.classFiles(module)) {
        String name = folder.relativize(file).toString().replace(".class", "").replace('/', '.');
        classes.put(name, new OwnClass(module, file));
      }
    }
    return classes;
  }
}
