package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The aliases in the documents start their examples, whichever `java` is the default.
@SystemTest
class ExampleAliasesTest {
  private static final Pattern ALIAS =
      Pattern.compile("alias \\w+=\"(.*io\\.quorate\\.examples.*)\"");

  @Test
  void each_alias_loads_its_main_class(@TempDir Path folder) throws IOException {
    Path oldJava = Files.writeString(folder.resolve("java"), "#!/bin/sh\necho too old\nexit 1\n");
    assertThat(oldJava.toFile().setExecutable(true)).isTrue();
    List<String> commands =
        DocumentsTest.documents().stream()
            .flatMap(page -> ALIAS.matcher(Project.text(page)).results())
            .map(found -> found.group(1))
            .toList();
    assertThat(commands).isNotEmpty();

    for (String command : commands) {
      // The examples use fixed ports, so the JVM stops before it calls their main method.
      Child.of("sh", "-c", command.replace(" io.quorate.", " --dry-run io.quorate."))
          .in(Project.ROOT)
          .variable("PATH", folder + ":" + System.getenv("PATH"))
          .variable("JAVA_HOME", System.getProperty("java.home"))
          .runChecked();
    }
  }
}
