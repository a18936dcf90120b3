package io.quorate.simulator.server;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;

/// A second copy of the product and its simulator with a planted defect in one source file. The
/// simulator module has the same for clusters without servers. `docs/planted-defects.md` explains
/// the files.
final class DefectiveServers implements AutoCloseable {
  private static final String INSTEAD = "---- instead of\n";
  private static final String STANDS = "---- stands\n";

  private final URLClassLoader classes;
  private final Method brokenRule;
  private final String workload;

  /// @param world which simulation has to find the defect
  private DefectiveServers(URLClassLoader classes, String world)
      throws ReflectiveOperationException {
    this.classes = classes;
    this.brokenRule =
        classes
            .loadClass(Campaign.class.getName())
            .getMethod("brokenRule", String.class, long.class);
    this.workload =
        switch (world) {
          case "servers 1" -> "TRANSACTIONS";
          case "servers 2" -> "WATCHES";
          case "servers 3" -> "leases";
          case "servers 4" -> "LEVELS";
          case "servers 5" -> "LOCKS";
          case "servers 6" -> "TRANSFERS";
          case "servers 7" -> "FILES";
          case "servers 8" -> "KEYSPACES";
          case "servers 9" -> "WIPED";
          case "servers 10" -> "RESTORED";
          case "servers 11" -> "DELAYS";
          case "servers 12" -> "ZOOKEEPER";
          default -> throw new IllegalArgumentException(world);
        };
  }

  /// The source file with the defect.
  ///
  /// @throws AssertionError if the lines that it replaces are not there exactly once
  static String planted(Path root, Path defect) throws IOException {
    String text = Files.readString(defect);
    int stands = text.indexOf(STANDS);
    String instead = text.substring(text.indexOf(INSTEAD) + INSTEAD.length(), stands);
    String source = Files.readString(root.resolve(fact("source", text)));
    int at = source.indexOf(instead);
    if (at < 0 || source.indexOf(instead, at + 1) >= 0) {
      throw new AssertionError(
          "the lines of %s are not exactly once in its source".formatted(defect.getFileName()));
    }
    return source.substring(0, at)
        + text.substring(stands + STANDS.length())
        + source.substring(at + instead.length());
  }

  static String fact(String name, String text) {
    return text.lines()
        .filter(line -> line.startsWith(name + ": "))
        .findFirst()
        .map(line -> line.substring(name.length() + 2))
        .orElseThrow();
  }

  /// @param folder for the compiled class, empty
  static DefectiveServers with(Path root, Path defect, Path folder)
      throws IOException, ReflectiveOperationException {
    Set<Path> product = product();
    Path source = folder.resolve(Path.of(fact("source", Files.readString(defect))).getFileName());
    Files.writeString(source, planted(root, defect));
    StringWriter complaints = new StringWriter();
    PrintWriter out = new PrintWriter(complaints);
    String path = String.join(File.pathSeparator, product.stream().map(Path::toString).toList());
    int code =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(
                out,
                out,
                "-proc:none",
                "-nowarn",
                "-cp",
                path,
                "-d",
                folder.toString(),
                source.toString());
    if (code != 0) {
      throw new AssertionError("%s does not compile: %s".formatted(defect, complaints));
    }
    List<URL> urls = new ArrayList<>(List.of(folder.toUri().toURL()));
    for (Path each : product) {
      urls.add(each.toUri().toURL());
    }
    return new DefectiveServers(
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()),
        fact("world", Files.readString(defect)));
  }

  private static Set<Path> product() {
    Set<Path> paths = new LinkedHashSet<>();
    for (String property : new String[] {"java.class.path", "surefire.test.class.path"}) {
      for (String path : System.getProperty(property, "").split(File.pathSeparator, -1)) {
        if (!path.isEmpty()) {
          paths.add(Path.of(path));
        }
      }
    }
    return paths;
  }

  /// Runs the simulation of a seed and returns the rule that it breaks; empty if there is none.
  String brokenRule(long seed) throws ReflectiveOperationException {
    return String.valueOf(brokenRule.invoke(null, workload, seed));
  }

  @Override
  public void close() throws IOException {
    classes.close();
  }
}
