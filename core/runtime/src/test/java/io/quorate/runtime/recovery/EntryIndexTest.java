package io.quorate.runtime.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Content;
import io.quorate.protocol.raft.Entry;
import io.quorate.runtime.codec.LogEntries;
import io.quorate.testsupport.Seeds;
import io.quorate.wal.RecordLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntryIndexTest {
  private static final Content CONTENT = new Content.Empty();
  private static final long ENTRY_BYTES = CONTENT.size();

  private final EntryIndex index = new EntryIndex();

  /// Records overwrite each other and have gaps, and their indexes pass 2^32.
  @Test
  void each_entry_is_in_the_record_that_has_written_it_last() {
    Seeds.of(5, 20, 1).forEach(seed -> compareWithModel(new SplittableRandom(seed)));
  }

  private static void compareWithModel(SplittableRandom random) {
    EntryIndex index = new EntryIndex();
    NavigableMap<Long, RecordLocation> model = new TreeMap<>();
    for (long end = (1L << 32) - 200; end < (1L << 32) + 200; end++) {
      long first = end - random.nextInt(40);
      if (random.nextInt(20) == 0) {
        index.dropUpTo(first);
        model.headMap(first, true).clear();
      } else {
        var location =
            new RecordLocation(
                random.nextLong(1L << 32),
                random.nextInt(Integer.MAX_VALUE),
                random.nextInt(Integer.MAX_VALUE),
                random.nextInt());
        long[] written =
            LongStream.range(first, first + random.nextInt(10))
                .filter(_ -> random.nextInt(6) > 0)
                .toArray();
        index.add(entries(written), location);
        LongStream.of(written).forEach(each -> model.put(each, location));
      }
      compare(index, model, end - random.nextInt(50), random.nextInt(30));
    }
  }

  private static void compare(
      EntryIndex index, Map<Long, RecordLocation> model, long from, int count) {
    List<RecordLocation> found = new ArrayList<>();
    for (EntryIndex.Extent extent : index.find(from, from + count - 1, Long.MAX_VALUE)) {
      assertThat(extent.first()).isEqualTo(from + found.size());
      LongStream.range(0, extent.count()).forEach(_ -> found.add(extent.location()));
    }
    assertThat(found)
        .isEqualTo(
            LongStream.range(from, from + count)
                .takeWhile(model::containsKey)
                .mapToObj(model::get)
                .toList());
    assertThat(index.countBackFrom(from, count * ENTRY_BYTES))
        .isEqualTo(
            LongStream.range(0, count).takeWhile(back -> model.containsKey(from - back)).count());
    assertThat(index.bytes()).isEqualTo(model.size() * ENTRY_BYTES);
  }

  @Test
  void a_search_ends_with_the_record_that_reaches_its_limit() {
    addPairs(5);

    assertThat(index.find(1, 10, 1)).hasSize(1);
    assertThat(index.find(1, 10, 4 * ENTRY_BYTES)).hasSize(2);
    assertThat(index.find(1, 10, 4 * ENTRY_BYTES + 1)).hasSize(3);
  }

  @Test
  void the_middle_counts_only_whole_records() {
    addPairs(5);

    assertThat(LongStream.of(1, 2, 5, 8, 99).map(index::middleOf))
        .containsExactly(0L, 2L, 2L, 4L, 6L);
  }

  @Test
  void the_memory_follows_the_number_of_records() {
    addPairs(1000);
    assertThat(index.memory()).isBetween(32_000L, 40_000L);

    index.dropUpTo(1000);
    assertThat(index.memory()).isBetween(16_000L, 24_000L);

    index.dropUpTo(2000);
    assertThat(index.memory()).isZero();
  }

  private void addPairs(int records) {
    for (int i = 1; i <= records; i++) {
      index.add(entries(2L * i - 1, 2L * i), new RecordLocation(1, 100 * i, 100, i));
    }
  }

  private static LogEntries entries(long... indexes) {
    return new LogEntries.OfRaft(
        LongStream.of(indexes).mapToObj(at -> new Entry(1, at, CONTENT)).toList());
  }
}
