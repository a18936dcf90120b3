package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class BaselineTest {
  @TempDir private Path folder;

  @Test
  void the_launcher_tells_its_version_and_must_not_build() throws IOException {
    Path launcher = script("echo 'a warning' >&2; echo \"quorate 0.4 $1 build=$QUORATE_BUILD\"");

    Baseline baseline = Baseline.of(launcher);

    assertThat(baseline.version()).isEqualTo("0.4 version build=no");
    assertThat(baseline.serverCommand()).containsExactly(launcher.toString(), "server");
  }

  @Test
  void a_checkout_without_a_build_is_rejected_with_its_output() throws IOException {
    Path launcher = script("echo 'Error: Could not find or load main class' >&2; exit 1");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Baseline.of(launcher))
        .withMessageContainingAll("Could not find or load main class", "run it once");
  }

  private Path script(String body) throws IOException {
    Path file = Files.writeString(folder.resolve("quorate"), "#!/bin/sh\n" + body + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
