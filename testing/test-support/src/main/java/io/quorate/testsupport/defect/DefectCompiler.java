package io.quorate.testsupport.defect;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compiles the source file of a planted defect against the class path of the test.
final class DefectCompiler {
  private DefectCompiler() {}

  static String classPath() {
    return Stream.of("java.class.path", "surefire.test.class.path")
        .flatMap(
            property -> Stream.of(System.getProperty(property, "").split(File.pathSeparator, -1)))
        .filter(path -> !path.isEmpty())
        .distinct()
        .collect(Collectors.joining(File.pathSeparator));
  }

  /// Returns a new folder within `parent` that has the classes.
  static Path compile(PlantedDefect defect, Path parent) throws IOException {
    Path folder = Files.createTempDirectory(parent, defect.name());
    Path source = folder.resolve(defect.source().getFileName());
    Files.writeString(source, defect.patchedSource());
    StringWriter errors = new StringWriter();
    PrintWriter out = new PrintWriter(errors);
    String[] options = {
      "-g", "-proc:none", "-nowarn", "-cp", classPath(), "-d", folder.toString(), source.toString()
    };
    if (ToolProvider.findFirst("javac").orElseThrow().run(out, out, options) != 0) {
      throw new AssertionError("'%s' does not compile: %s".formatted(defect.name(), errors));
    }
    return folder;
  }
}
