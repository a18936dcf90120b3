package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Encoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChunkedMapTest {
  private static final int SIZE = 10_000;
  private final AtomicInteger work = new AtomicInteger();

  @Test
  void it_has_the_entries_and_changes_of_a_tree_map() {
    Random random = new Random(1);
    TreeMap<Integer, Integer> model = new TreeMap<>();
    ChunkedMap<Integer, Integer> map = ChunkedMap.empty();
    for (int round = 0; round < 200; round++) {
      ChunkedMap<Integer, Integer> earlier = map;
      Map<Integer, Integer> before = new TreeMap<>(model);
      for (int steps = random.nextInt(200); steps > 0; steps--) {
        int key = random.nextInt(1000);
        if (round < 100 && random.nextInt(4) > 0) {
          map = map.with(key, steps % 2);
          model.put(key, steps % 2);
        } else {
          map = map.without(key);
          model.remove(key);
        }
      }
      assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
      assertThat(model.equals(map)).isTrue();
      assertThat(map.changesSince(earlier))
          .isEqualTo(
              IntStream.range(0, 1000)
                  .mapToObj(key -> new ChunkedMap.Change<>(key, before.get(key), model.get(key)))
                  .filter(change -> !Objects.equals(change.before(), change.after()))
                  .toList());
    }
  }

  private ChunkedMap<String, Integer> large() {
    return ChunkedMap.from(
        IntStream.range(0, SIZE).boxed().collect(Collectors.toMap(i -> "t" + i, i -> i)),
        (one, other) -> {
          work.incrementAndGet();
          return one.compareTo(other);
        });
  }

  @Test
  void a_change_is_made_and_found_within_its_chunk() {
    ChunkedMap<String, Integer> map = large();
    work.set(0);
    assertThat(map.with("t5000a", 1).changesSince(map)).hasSize(1);
    assertThat(work).hasValueLessThan(3 * ChunkedMap.CHUNK_SIZE_MAX);
  }

  @Test
  void the_checksum_after_a_change_encodes_one_chunk_and_is_that_of_all_bytes() {
    var rows =
        new StateEncoding.Rows<Integer>((name, row, out) -> {
          work.incrementAndGet();
          out.text(name).u32(row);
        });
    ChunkedMap<String, Integer> map = large();
    var _ = encoding(map, rows).checksum();
    StateEncoding changed = encoding(map.with("t5000", 1), rows);
    work.set(0);
    Checksum checksum = changed.checksum();
    assertThat(work).hasValueBetween(1, ChunkedMap.CHUNK_SIZE_MAX);
    Encoder all = new Encoder();
    changed.writeTo(all);
    assertThat(checksum).isEqualTo(Checksum.of(all.toBytes()));
  }

  private static StateEncoding encoding(
      ChunkedMap<String, Integer> table, StateEncoding.Rows<Integer> rows) {
    StateEncoding encoding = new StateEncoding();
    encoding.add(out -> out.u32(table.size()));
    encoding.add(table, rows);
    return encoding;
  }
}
