package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeleteRangeTest {
  private final TestStore kv = new TestStore();

  @BeforeEach
  void fill() {
    kv.put("a", "1");
    kv.put("ab", "2");
    kv.put("b", "3");
    kv.put("c", "4");
  }

  @Test
  void without_an_end_one_key_is_deleted() {
    assertThat(kv.delete("a")).isEqualTo(new KvResponse.DeleteRange(6, 1, List.of()));
    assertThat(kv.keys(Ranges.everything())).containsExactly("ab", "b", "c");
  }

  @Test
  void the_end_is_exclusive() {
    assertThat(kv.delete("a", "b").deleted()).isEqualTo(2);
    assertThat(kv.keys(Ranges.everything())).containsExactly("b", "c");
  }

  @Test
  void a_zero_byte_as_end_means_no_end() {
    assertThat(kv.delete("ab", "\0").deleted()).isEqualTo(3);
    assertThat(kv.keys(Ranges.everything())).containsExactly("a");
  }

  @Test
  void zero_bytes_as_key_and_end_mean_everything() {
    assertThat(kv.delete("\0", "\0").deleted()).isEqualTo(4);
    assertThat(kv.keys(Ranges.everything())).isEmpty();
  }

  @Test
  void an_end_before_the_key_means_nothing() {
    assertThat(kv.delete("c", "a")).isEqualTo(new KvResponse.DeleteRange(5, 0, List.of()));
  }

  @Test
  void a_deletion_returns_the_previous_versions_if_requested() {
    KvResult result = kv.apply(new Command.DeleteRange(bytes("a"), bytes("b"), true));
    assertThat(result)
        .isEqualTo(
            new KvResponse.DeleteRange(
                6,
                2,
                List.of(
                    new KeyValue(bytes("a"), bytes("1"), 2, 2, 1, 0),
                    new KeyValue(bytes("ab"), bytes("2"), 3, 3, 1, 0))));
    KvResult single = kv.apply(new Command.DeleteRange(bytes("c"), Bytes.EMPTY, true));
    assertThat(single)
        .isEqualTo(
            new KvResponse.DeleteRange(
                7, 1, List.of(new KeyValue(bytes("c"), bytes("4"), 5, 5, 1, 0))));
  }

  @Test
  void keys_deleted_earlier_do_not_count() {
    kv.delete("a");
    assertThat(kv.delete("a")).isEqualTo(new KvResponse.DeleteRange(6, 0, List.of()));
    assertThat(kv.delete("a", "b").deleted()).isEqualTo(1);
  }
}
