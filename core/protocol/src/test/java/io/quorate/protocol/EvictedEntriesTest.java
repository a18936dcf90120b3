package io.quorate.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EvictedEntriesTest {
  private static final long BASE = 5L << 32;

  private final EvictedEntries entries = new EvictedEntries(BASE, 1);

  EvictedEntriesTest() {
    entries.extendTo(BASE + 1, 1);
    entries.extendTo(BASE + 3, 2);
    entries.extendTo(BASE + 5, 7);
  }

  @Test
  void each_entry_from_the_base_to_the_last_has_its_epoch() {
    assertThat(epochs(entries)).containsExactly(1L, 1L, 2L, 2L, 7L, 7L);
    assertThatThrownBy(() -> entries.epochAt(BASE - 1)).isInstanceOf(InvariantViolation.class);
    assertThatThrownBy(() -> entries.epochAt(BASE + 6)).isInstanceOf(InvariantViolation.class);
  }

  @Test
  void a_copy_can_be_cut_anywhere_and_extended_without_changing_the_original() {
    List<Long> all = epochs(entries);
    for (int base = 0; base < all.size(); base++) {
      for (int last = base; last < all.size(); last++) {
        for (long epoch : List.of(all.get(last), 9L)) {
          EvictedEntries copy = entries.copy();
          copy.dropUpTo(BASE + base);
          copy.dropBeyond(BASE + last);
          copy.extendTo(BASE + last + 3, epoch);

          List<Long> expected = new ArrayList<>(all.subList(base, last + 1));
          expected.addAll(List.of(epoch, epoch, epoch));
          assertThat(epochs(copy)).isEqualTo(expected);
        }
      }
    }
    assertThat(epochs(entries)).isEqualTo(all);
  }

  @Test
  void a_restart_forgets_all_epochs() {
    entries.restartAt(BASE + 3, 8);
    entries.extendTo(BASE + 6, 8);

    assertThat(epochs(entries)).containsExactly(8L, 8L, 8L, 8L);
  }

  private static List<Long> epochs(EvictedEntries of) {
    return LongStream.rangeClosed(of.base(), of.last()).map(of::epochAt).boxed().toList();
  }
}
