package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MemoryTableTest {
  @ParameterizedTest
  @EnumSource(Share.class)
  void the_manual_has_the_row_of_each_account(Share share) throws IOException {
    assertThat(Files.readAllLines(Path.of("../../docs/limits.md")))
        .contains(
            "| `%s` | %d %% | %s | %s |"
                .formatted(share.word(), share.percent(), share.content(), share.whenFull()));
  }
}
