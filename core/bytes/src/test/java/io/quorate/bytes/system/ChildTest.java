package io.quorate.bytes.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@SystemTest
class ChildTest {
  private static Child failing() {
    return Child.of("sh", "-c", "cat; echo $WORD >&2; exit 3").input("in ").variable("WORD", "no");
  }

  @Test
  void a_result_has_the_exit_code_and_both_streams() throws IOException {
    assertThat(failing().run()).isEqualTo(new Child.Result(3, "in no\n", ""));
    assertThat(failing().separateErrors().run()).isEqualTo(new Child.Result(3, "in ", "no\n"));
    assertThatThrownBy(failing()::runChecked).hasMessageContaining("exit code 3:\nin no");
  }

  @Test
  void a_child_is_killed_after_its_time_limit() {
    assertThatThrownBy(Child.of("sleep", "600").within(Duration.ZERO)::run)
        .hasMessageContaining("'sleep 600' did not end");
    assertThat(ProcessHandle.current().children())
        .allSatisfy(child -> assertThat(child.onExit()).succeedsWithin(Duration.ofMinutes(1)));
  }

  @Test
  void a_program_that_cannot_start_is_named_with_the_reason() {
    assertThatThrownBy(Child.of("no-such-program", "a")::runAttached)
        .hasMessage("cannot run 'no-such-program': No such file or directory");
    assertThatThrownBy(Child.of("/")::runAttached).hasMessage("cannot run '/': Permission denied");
  }
}
