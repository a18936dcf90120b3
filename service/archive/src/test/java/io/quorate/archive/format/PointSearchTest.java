package io.quorate.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.archive.store.ArchiveException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class PointSearchTest {
  private static final int LAST = 12;

  @Test
  void a_damaged_point_ends_a_search_only_if_it_may_be_the_result() throws IOException {
    for (long result = 1; result <= LAST; result++) {
      for (long damaged = 0; damaged <= LAST; damaged++) {
        long wanted = result;
        long bad = damaged;
        PointSearch.Condition condition =
            point -> {
              if (point == bad) {
                throw new ArchiveException("damaged");
              }
              return point <= wanted;
            };
        if (bad > 1 && (bad == wanted || bad == wanted + 1)) {
          assertThatThrownBy(() -> PointSearch.last(1, LAST, condition)).hasMessage("damaged");
        } else {
          assertThat(PointSearch.last(1, LAST, condition)).isEqualTo(wanted);
        }
      }
    }
  }
}
