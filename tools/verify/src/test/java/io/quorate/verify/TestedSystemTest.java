package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestedSystemTest {
  private static final String RETENTION = "--auto-compaction-retention=100000";

  @TempDir private Path folder;

  private TestedSystem upgradedFrom(String help) throws IOException {
    Path program =
        Files.writeString(folder.resolve("quorate"), "#!/bin/sh\necho '%s'\n".formatted(help));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    return TestedSystem.of("quorate", null, program.toString(), folder);
  }

  @Test
  void servers_get_no_flags_that_the_earlier_build_refuses() throws IOException {
    TestedSystem system = upgradedFrom("(refused: automatic compaction is not supported yet)");
    assertThat(system.flags()).doesNotContain(RETENTION);
    assertThat(system.servesTree()).isFalse();
  }

  @Test
  void servers_compact_and_serve_trees_if_the_earlier_build_can() throws IOException {
    TestedSystem system = upgradedFrom("--auto-compaction-retention --zookeeper-listen");
    assertThat(system.flags()).contains(RETENTION);
    assertThat(system.servesTree()).isTrue();
  }
}
