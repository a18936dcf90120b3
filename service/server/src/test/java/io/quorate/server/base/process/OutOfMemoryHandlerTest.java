package io.quorate.server.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OutOfMemoryHandlerTest {
  @Test
  void the_message_contains_a_setting_that_helps() {
    assertThat(OutOfMemoryHandler.message("Java heap space", 256 << 20))
        .isEqualTo(
            "stopping the server, because a heap of 256 MiB is too small for its data (Java heap"
                + " space); start it with QUORATE_MEMORY=700m, and without a heap size in QUORATE_JAVA_OPTS");
  }

  @Test
  void no_larger_heap_is_suggested_for_too_many_threads() {
    assertThat(OutOfMemoryHandler.message("unable to create native thread", 256 << 20))
        .doesNotContain("QUORATE_MEMORY");
  }

  @Test
  void other_exceptions_do_not_end_the_process() {
    OutOfMemoryHandler.endIfCauseOf(new IllegalStateException(new StackOverflowError()));
  }
}
