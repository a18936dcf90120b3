package io.quorate.server.cluster.user;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeySetTest {
  private static final Bytes ZERO = Bytes.wrap(new byte[1]);

  private static KeyRange range(String key, String end) {
    return new KeyRange("k", Bytes.utf8(key), Bytes.utf8(end));
  }

  private static KeyRange from(String key) {
    return new KeyRange("k", Bytes.utf8(key), ZERO);
  }

  @Test
  void adjacent_and_overlapping_ranges_count_together() {
    KeySet keys = KeySet.of(List.of(range("c", "e"), range("a", "c"), range("d", "f")));
    assertThat(keys.contains(range("a", "f"))).isTrue();
    assertThat(keys.contains(range("a", "f\0"))).isFalse();
    assertThat(keys.contains(range("f", ""))).isFalse();
    assertThat(keys.contains(range("", ""))).isFalse();
  }

  @Test
  void a_range_without_an_end_is_only_in_another_one() {
    assertThat(KeySet.of(List.of(range("a", "zz"))).contains(from("b"))).isFalse();
    KeySet keys = KeySet.of(List.of(from("b"), range("a", "c")));
    assertThat(keys.contains(from("a"))).isTrue();
    assertThat(keys.contains(from("A"))).isFalse();
    assertThat(keys.contains(range("zzz", ""))).isTrue();
  }

  /// Keys are numbers with two digits here, so a set can be compared with their list.
  @Test
  void a_set_contains_what_its_ranges_contain() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 2000; round++) {
      List<KeyRange> ranges = new ArrayList<>();
      boolean[] permitted = new boolean[100];
      for (int count = random.nextInt(6); count > 0; count--) {
        int first = 10 + random.nextInt(80);
        int end = first + 1 + random.nextInt(10);
        ranges.add(range("" + first, "" + end));
        for (int key = first; key < end; key++) {
          permitted[key] = true;
        }
      }
      KeySet keys = KeySet.of(ranges);
      int first = 10 + random.nextInt(80);
      int end = first + 1 + random.nextInt(9);
      boolean expected = true;
      for (int key = first; key < end; key++) {
        expected &= permitted[key];
      }
      assertThat(keys.contains(range("" + first, "" + end)))
          .as("%s in %s", range("" + first, "" + end), ranges)
          .isEqualTo(expected);
      assertThat(keys.contains(range("" + first, ""))).isEqualTo(permitted[first]);
    }
  }
}
