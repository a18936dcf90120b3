package io.quorate.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds a Java for the server, which is newer than that of many applications.
final class ServerJava {
  /// The release that the server needs.
  static final int RELEASE = 25;

  /// Names the folder of the Java for the server. Then it always runs in a process.
  static final String PROPERTY = "quorate.java.home";

  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");

  private ServerJava() {}

  /// The program `java` for the server, or nothing if the server can run in this JVM.
  ///
  /// @throws IllegalStateException if there is none
  static Optional<Path> program() {
    String given = System.getProperty(PROPERTY);
    if (given != null) {
      return Optional.of(
          program(Path.of(given))
              .orElseThrow(() ->
                  new IllegalStateException(
                      "%s=%s is not the folder of a Java %d or newer"
                          .formatted(PROPERTY, given, RELEASE))));
    }
    if (Runtime.version().feature() >= RELEASE) {
      return Optional.empty();
    }
    return Optional.of(
        Stream.concat(named(), installed())
            .flatMap(home -> program(home).stream())
            .findFirst()
            .orElseThrow(() ->
                new IllegalStateException(
                    ("the server needs a Java %d or newer, and the tests run on %s. Install one, or"
                            + " name its folder: -D%s=FOLDER")
                        .formatted(RELEASE, Runtime.version(), PROPERTY))));
  }

  /// The program of a Java that is new enough.
  static Optional<Path> program(Path home) {
    return release(home) < RELEASE
        ? Optional.empty()
        : Stream.of("java", "java.exe")
            .map(name -> home.resolve("bin").resolve(name))
            .filter(Files::isExecutable)
            .findFirst();
  }

  /// Reads the release from the file that each Java has in its folder; 0 if there is none.
  static int release(Path home) {
    try {
      Matcher version = VERSION.matcher(Files.readString(home.resolve("release")));
      return version.find() ? Integer.parseInt(version.group(1)) : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /// Those of the variables `JAVA_HOME` and `PATH`.
  private static Stream<Path> named() {
    return Stream.concat(
        Stream.ofNullable(System.getenv("JAVA_HOME")).map(Path::of),
        Stream.of(
                String.valueOf(System.getenv("PATH")).split(Pattern.quote(File.pathSeparator), -1))
            .map(folder -> Path.of(folder, "java"))
            .filter(Files::isExecutable)
            .flatMap(java -> Stream.ofNullable(home(java))));
  }

  /// The folder of a program, which may be a link.
  private static @Nullable Path home(Path java) {
    try {
      Path bin = java.toRealPath().getParent();
      return bin == null ? null : bin.getParent();
    } catch (IOException e) {
      return null;
    }
  }

  /// Those in the folders that systems and tools use, the newest first.
  static Stream<Path> installed() {
    Path user = Path.of(System.getProperty("user.home"));
    return Stream.of(
            Path.of("/usr/lib/jvm"),
            Path.of("/Library/Java/JavaVirtualMachines"),
            user.resolve(".sdkman/candidates/java"),
            user.resolve(".jdks"))
        .flatMap(ServerJava::folders)
        .flatMap(folder -> Stream.of(folder, folder.resolve("Contents/Home")))
        .sorted(Comparator.comparingInt(ServerJava::release).reversed());
  }

  private static Stream<Path> folders(Path parent) {
    if (!Files.isDirectory(parent)) {
      return Stream.empty();
    }
    try (Stream<Path> files = Files.list(parent)) {
      return files.toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
