package io.quorate.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackedKeysTest {
  /// Keys with few letters share prefixes, and some are prefixes of others.
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 9})
  void both_parts_of_a_split_have_their_keys(int lengthMax) {
    Random random = new Random(lengthMax);
    for (int round = 0; round < 2_000; round++) {
      PackedKeys keys = new PackedKeys();
      List<Bytes> model = new ArrayList<>();
      while (model.size() < 2 || (model.size() < Node.CAPACITY && random.nextInt(20) > 0)) {
        Bytes key = key(random, round % 3, lengthMax);
        int at = Collections.binarySearch(model, key);
        if (at < 0) {
          keys.insert(-at - 1, key);
          model.add(-at - 1, key);
        }
      }
      int from = random.nextInt(1, model.size());

      PackedKeys right = keys.split(from);

      assertHas(keys, model.subList(0, from));
      assertHas(right, model.subList(from, model.size()));
      keys.append(right);
      assertHas(keys, model);
    }
  }

  @Test
  void each_part_of_a_split_stores_its_own_prefix_once() {
    PackedKeys keys = new PackedKeys();
    for (String key : List.of("/first/1", "/first/2", "/second/1", "/second/2")) {
      keys.insert(keys.size(), Bytes.utf8(key));
    }

    PackedKeys right = keys.split(2);

    assertThat(keys.bytes()).isEqualTo("/first/12".length());
    assertThat(right.bytes()).isEqualTo("/second/12".length());
  }

  private static void assertHas(PackedKeys keys, List<Bytes> expected) {
    assertThat(IntStream.range(0, keys.size()).mapToObj(keys::get).toList()).isEqualTo(expected);
    assertThat(expected.stream().map(keys::find).toList())
        .isEqualTo(IntStream.range(0, expected.size()).boxed().toList());
  }

  private static Bytes key(Random random, int prefix, int lengthMax) {
    byte[] key = new byte[prefix + random.nextInt(lengthMax + 1)];
    for (int i = prefix; i < key.length; i++) {
      key[i] = (byte) random.nextInt(-1, 2);
    }
    return Bytes.wrap(key);
  }

  @Test
  void a_copy_and_its_original_change_independently() {
    PackedKeys original = new PackedKeys();
    for (String key : List.of("a", "c", "e", "g")) {
      original.insert(original.size(), Bytes.utf8(key));
    }
    original.remove(3);
    PackedKeys inserted = original.copy();
    PackedKeys unchanged = original.copy();
    inserted.insert(1, Bytes.utf8("b"));
    original.remove(0);
    assertThat(List.of(unchanged.get(0), unchanged.get(1), unchanged.get(2)))
        .map(Bytes::toUtf8)
        .containsExactly("a", "c", "e");
  }
}
