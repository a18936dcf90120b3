package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A program from Maven Central, which is no dependency of this build.
///
/// @param folder for the output of its processes, `NAME.out` and `NAME.err`
record MavenProgram(Path folder, String classPath) {
  private static final long MINUTES_MAX = 10;

  /// Downloads the artifacts and all that they need.
  ///
  /// @param folder an existing one
  /// @param artifacts each as `group:name:version`
  static MavenProgram of(Path folder, List<String> artifacts)
      throws IOException, InterruptedException {
    Files.writeString(folder.resolve("pom.xml"), project(artifacts));
    Path result = folder.resolve("class-path.txt");
    Child.of("mvn", "-q", "-B", "dependency:build-classpath", "-Dmdep.outputFile=" + result)
        .in(folder)
        .within(Duration.ofMinutes(MINUTES_MAX))
        .runChecked();
    return new MavenProgram(folder, folder + File.pathSeparator + Files.readString(result).strip());
  }

  /// Starts a main class.
  ///
  /// @param name for the files with its output
  Process start(String name, String main, String... arguments) throws IOException {
    return start(
        name,
        Stream.concat(
                Stream.of(
                    tool("java"),
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx400m",
                    "-cp",
                    classPath,
                    main),
                Stream.of(arguments))
            .toList());
  }

  /// Compiles a source file into the class path.
  void compile(Path source) throws IOException, InterruptedException {
    Process compiler =
        start(
            "javac",
            List.of(tool("javac"), "-cp", classPath, "-d", folder.toString(), source.toString()));
    assertThat(compiler.waitFor()).as(errors("javac")).isZero();
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private Process start(String name, List<String> command) throws IOException {
    return Child.of(command)
        .log(folder.resolve(name + ".out"))
        .errorsTo(folder.resolve(name + ".err"))
        .start();
  }

  String output(String name) throws IOException {
    return Files.readString(folder.resolve(name + ".out"));
  }

  String errors(String name) throws IOException {
    return Files.readString(folder.resolve(name + ".err"));
  }

  private static String project(List<String> artifacts) {
    String dependencies =
        artifacts.stream()
            .map(artifact -> artifact.split(":"))
            .map(parts ->
                """
                <dependency>
                  <groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>
                </dependency>
                """
                    .formatted(parts[0], parts[1], parts[2]))
            .collect(Collectors.joining());
    return """
    <project xmlns="http://maven.apache.org/POM/4.0.0">
      <modelVersion>4.0.0</modelVersion>
      <groupId>io.quorate.test</groupId><artifactId>program</artifactId><version>1</version>
      <dependencies>%s</dependencies>
    </project>
    """
        .formatted(dependencies);
  }
}
