package io.quorate.testsupport.defect;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// A second copy of the product and its simulator, loaded beside the one that runs this test. One
/// source file is compiled again with a planted defect.
final class PatchedProduct implements AutoCloseable {
  private final URLClassLoader classes;
  private final LongFunction<String> run;

  /// @param folder for the compiled class, empty
  /// @param simulation as for [DefectSearch]
  PatchedProduct(
      PlantedDefect defect, Class<? extends LongFunction<String>> simulation, Path folder)
      throws IOException, ReflectiveOperationException {
    List<Path> product = product();
    compile(defect, product, folder);
    List<URL> urls = new ArrayList<>(List.of(folder.toUri().toURL()));
    for (Path path : product) {
      urls.add(path.toUri().toURL());
    }
    this.classes =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    this.run = instance(classes.loadClass(simulation.getName()), defect);
  }

  @SuppressWarnings("unchecked") // only types of the JDK are shared
  static LongFunction<String> instance(Class<?> simulation, PlantedDefect defect)
      throws ReflectiveOperationException {
    return (LongFunction<String>)
        simulation
            .getConstructor(List.class, String.class)
            .newInstance(defect.faults(), defect.settings().toString());
  }

  /// The class path of this test.
  private static List<Path> product() {
    return Stream.of("java.class.path", "surefire.test.class.path")
        .flatMap(
            property -> Stream.of(System.getProperty(property, "").split(File.pathSeparator, -1)))
        .filter(path -> !path.isEmpty())
        .distinct()
        .map(Path::of)
        .toList();
  }

  private static void compile(PlantedDefect defect, List<Path> product, Path folder)
      throws IOException {
    Path source = folder.resolve(defect.source().getFileName());
    Files.writeString(source, defect.patchedSource());
    String path = String.join(File.pathSeparator, product.stream().map(Path::toString).toList());
    StringWriter errors = new StringWriter();
    PrintWriter out = new PrintWriter(errors);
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
      throw new AssertionError("'%s' does not compile: %s".formatted(defect.name(), errors));
    }
  }

  /// Runs the simulation of a seed.
  ///
  /// @return the rule that was broken, or the exception that was thrown
  Optional<String> brokenRule(long seed) {
    return Optional.of(run.apply(seed)).filter(rule -> !rule.isEmpty());
  }

  @Override
  public void close() throws IOException {
    classes.close();
  }
}
