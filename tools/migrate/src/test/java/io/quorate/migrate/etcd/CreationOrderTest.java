package io.quorate.migrate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyValue;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A key is written as its name and its create revision.
class CreationOrderTest {
  @Test
  void new_keys_are_created_in_the_order_of_the_source() {
    assertThat(toCreate("a7 b5 c9", "")).isEqualTo("b a c");
  }

  @Test
  void keys_that_exist_in_the_right_order_stay() {
    assertThat(toCreate("a7 b5 c9", "a2 b1 c3")).isEmpty();
    assertThat(toCreate("a7 b5 c9", "a2 b1 x8")).isEqualTo("c");
  }

  @Test
  void keys_are_created_again_after_one_that_comes_before_them() {
    assertThat(toCreate("a7 b5 c9", "b1 c2")).isEqualTo("a c*");
    assertThat(toCreate("a7 b5 c3", "a1 b2 c3")).isEqualTo("b* a*");
  }

  @Test
  void keys_with_the_same_revision_at_the_target_are_created_again() {
    assertThat(toCreate("a7 b5", "a2 b2")).isEqualTo("a*");
  }

  @Test
  void keys_that_the_source_has_created_together_need_no_order() {
    assertThat(toCreate("a7 b7 c7", "a3 b2 c3")).isEmpty();
    assertThat(toCreate("a7 b7 c6", "")).isEqualTo("c a+b");
  }

  /// An asterisk means that the key exists.
  private static String toCreate(String source, String target) {
    CreationOrder order = new CreationOrder();
    order.add(keys(source), keys(target));
    return String.join(
        " ",
        order.toCreate().stream()
            .map(group ->
                String.join(
                    "+",
                    group.stream()
                        .map(each -> each.key().toUtf8() + (each.copied() == 0 ? "" : "*"))
                        .toList()))
            .toList());
  }

  private static List<KeyValue> keys(String text) {
    return Arrays.stream(text.split(" "))
        .filter(each -> !each.isEmpty())
        .map(each -> {
          long created = Long.parseLong(each.substring(1));
          return new KeyValue(
              Bytes.utf8(each.substring(0, 1)), Bytes.EMPTY, created, created, 1, 3);
        })
        .toList();
  }
}
