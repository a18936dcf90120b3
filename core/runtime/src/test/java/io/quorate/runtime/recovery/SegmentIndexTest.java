package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SegmentIndexTest {
  private final SegmentIndex marks = new SegmentIndex(1);

  @Test
  void a_segment_is_needed_while_it_holds_entries_behind_the_base() {
    marks.begins(2, 10);
    marks.begins(3, 20);
    marks.begins(5, 30);
    assertThat(marks.firstNeeded(9)).isEqualTo(1);
    assertThat(marks.firstNeeded(10)).isEqualTo(2);
    assertThat(marks.firstNeeded(29)).isEqualTo(3);
    assertThat(marks.firstNeeded(30)).isEqualTo(5);
  }

  /// An idle group would keep the log of its whole node for ever.
  @Test
  void replaced_entries_do_not_retain_a_segment() {
    marks.begins(2, 10);
    marks.begins(3, 14);
    marks.begins(4, 11);
    assertThat(marks.firstNeeded(10)).isEqualTo(2);
    assertThat(marks.firstNeeded(11)).isEqualTo(4);
  }
}
