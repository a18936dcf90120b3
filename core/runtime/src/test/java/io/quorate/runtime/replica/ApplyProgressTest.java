package io.quorate.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyProgressTest {
  private final ApplyProgress progress = new ApplyProgress(100);

  @Test
  void a_replica_that_has_applied_everything_is_as_old_as_the_last_message_of_its_leader() {
    progress.note(0, 0, 0);
    assertThat(progress.currentAt()).as("nobody was heard in this life").isEqualTo(100);
    progress.note(7, 7, 120);
    assertThat(progress.currentAt()).isEqualTo(120);
    progress.note(7, 7, 120);
    assertThat(progress.currentAt()).isEqualTo(120);
  }

  @Test
  void a_replica_that_is_always_behind_is_as_old_as_the_last_mark_it_has_passed() {
    progress.note(0, 50, 200);
    progress.note(30, 80, 230);
    assertThat(progress.currentAt()).isEqualTo(100);
    progress.note(50, 100, 250);
    assertThat(progress.currentAt()).as("when it heard of the 50th entry").isEqualTo(200);
    progress.note(99, 149, 299);
    assertThat(progress.currentAt()).isEqualTo(200);
    progress.note(100, 150, 300);
    assertThat(progress.currentAt()).isEqualTo(250);
  }
}
