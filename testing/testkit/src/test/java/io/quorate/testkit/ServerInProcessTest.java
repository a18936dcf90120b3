package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.SystemTest;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A server whose Java is another one than that of the tests.
@SystemTest
class ServerInProcessTest {
  private static final Path PROGRAM = Path.of("src/test/resources/programs/Application.java");

  /// The number of Java 1 in class files.
  private static final int FIRST_VERSION = 44;

  private static final Path THIS_JAVA = Path.of(System.getProperty("java.home"));

  @TempDir private Path folder;

  /// With an older JDK if there is one. It cannot load what a quick build compiles for this Java.
  @Test
  @Timeout(120)
  void an_application_on_an_older_java_is_tested_with_a_server() throws Exception {
    Path java =
        ServerJava.installed()
            .filter(home -> Files.isExecutable(home.resolve("bin/javac")))
            .filter(home -> ServerJava.release(home) < ServerJava.RELEASE)
            .filter(home -> ServerJava.release(home) >= releaseOfTestKit())
            .findFirst()
            .orElse(THIS_JAVA);
    Path out = folder.resolve("out");
    Path log = folder.resolve("log");
    Process process =
        Child.of(
                java.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-D%s=%s".formatted(ServerJava.PROPERTY, THIS_JAVA),
                "-cp",
                System.getProperty("java.class.path"),
                PROGRAM.toString())
            .log(out)
            .errorsTo(log)
            .start();
    assertThat(process.waitFor()).as(() -> text(log)).isZero();
    assertThat(text(out).lines()).contains("value");
  }

  private static int releaseOfTestKit() {
    try (DataInputStream in =
        new DataInputStream(
            Objects.requireNonNull(
                QuorateServer.class.getResourceAsStream("QuorateServer.class")))) {
      in.readInt();
      in.readUnsignedShort();
      return in.readUnsignedShort() - FIRST_VERSION;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Test
  void the_java_for_the_server_is_new_enough() throws IOException {
    assertThat(ServerJava.program(THIS_JAVA)).isPresent();
    Path bin = Files.createDirectory(folder.resolve("bin"));
    Files.createSymbolicLink(bin.resolve("java"), THIS_JAVA.resolve("bin/java"));
    assertThat(ServerJava.program(folder)).as("without the file release").isEmpty();
    Files.writeString(folder.resolve("release"), "X=1\nJAVA_VERSION=\"21.0.1\"\n");
    assertThat(ServerJava.program(folder)).isEmpty();
    Files.writeString(folder.resolve("release"), "X=1\nJAVA_VERSION=\"25\"\n");
    assertThat(ServerJava.program(folder)).contains(bin.resolve("java"));
  }
}
