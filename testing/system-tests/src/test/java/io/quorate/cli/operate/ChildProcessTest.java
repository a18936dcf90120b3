package io.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testsupport.SystemTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class ChildProcessTest {
  @Test
  void a_program_that_cannot_be_started_is_named_with_the_reason() {
    assertThatThrownBy(() -> ChildProcess.run(List.of("no-such-program", "a"), Map.of()))
        .hasMessage("cannot run 'no-such-program': No such file or directory");
    assertThatThrownBy(() -> ChildProcess.run(List.of("/"), Map.of()))
        .hasMessage("cannot run '/': Permission denied");
  }
}
