package io.quorate.server.service.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.usage.UsageEntry;
import io.quorate.api.usage.UsageSummary;
import io.quorate.bytes.Bytes;
import io.quorate.kv.state.KeyUsage;
import io.quorate.testsupport.Seeds;
import io.quorate.testsupport.SlowTest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UsageAggregatorTest {
  private static UsageAggregator aggregator(String prefix, int depth, int limit) {
    return new UsageAggregator(new UsageQuery(Bytes.utf8(prefix), depth, limit, (byte) '/'), false);
  }

  private static KeyUsage key(String name, long bytes) {
    return new KeyUsage(Bytes.utf8(name), bytes, 0, 0);
  }

  private static Stream<UsageEntry> descendants(UsageEntry entry) {
    return entry.getChildrenList().stream()
        .flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
  }

  private static String name(UsageEntry entry) {
    return entry.getName().toStringUtf8();
  }

  @Test
  void each_prefix_lists_its_largest_children_with_exact_sums() {
    Seeds.of(50, 200, 2)
        .forEach(seed -> {
          Random random = new Random(seed);
          SortedMap<String, Long> sizes = new TreeMap<>();
          for (int i = 0; i < 300; i++) {
            // The characters are '.', '/' and '0', so some sort before the separator.
            int[] name = random.ints(1 + random.nextInt(9), '.', '1').toArray();
            sizes.put(new String(name, 0, name.length), 1L + random.nextInt(100));
          }
          int depth = 1 + random.nextInt(4);
          int limit = 1 + random.nextInt(8);
          UsageAggregator aggregator = aggregator("", depth, limit);
          sizes.forEach((name, bytes) -> aggregator.add(key(name, bytes)));
          assertMatches(aggregator.finish().getRoot(), sizes, depth, limit);
        });
  }

  private static void assertMatches(
      UsageEntry entry, SortedMap<String, Long> all, int depth, int limit) {
    String prefix = name(entry);
    SortedMap<String, Long> below = all.subMap(prefix, prefix + "z");
    Map<String, Long> children = new TreeMap<>();
    below.forEach((key, bytes) -> {
      int end = key.indexOf('/', prefix.length() + 1);
      children.merge(end < 0 ? key : key.substring(0, end + 1), bytes, Long::sum);
    });

    assertThat(entry.getKeys()).isEqualTo(below.size());
    assertThat(entry.getChildrenList())
        .map(child -> Map.entry(name(child), child.getLiveBytes()))
        .isEqualTo(
            children.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(depth == 0 ? 0 : limit)
                .toList());
    entry.getChildrenList().stream()
        .filter(child -> child.getKind() == UsageEntry.Kind.PREFIX)
        .forEach(child -> assertMatches(child, all, depth - 1, limit));
  }

  @SlowTest
  @Test
  void a_million_prefixes_leave_a_bounded_tree_with_the_largest_one() {
    UsageAggregator aggregator = aggregator("", UsageQuery.DEPTH_MAX, UsageQuery.LIMIT_MAX);
    for (int i = 1_000_000; i < 2_000_000; i++) {
      aggregator.add(key(i / 1000 + "/" + i + "/k", i == 1_900_007 ? 101 : 100));
    }
    UsageEntry root = aggregator.finish().getRoot();

    assertThat(root.getLiveBytes()).isEqualTo(100_000_001);
    assertThat(descendants(root).map(UsageAggregatorTest::name))
        .hasSize(UsageAggregator.LISTED_NODES_MAX)
        .startsWith("1900/", "1900/1900007/", "1900/1900007/k");
  }

  @Test
  void a_small_key_is_not_listed_after_a_larger_sibling_was_evicted() {
    UsageAggregator aggregator = aggregator("", 5, 50);
    aggregator.add(key("a", 2));
    for (int i = 0; i < 2500; i++) {
      aggregator.add(key("b/a%02d/%04d".formatted(i / 50, i), 10));
    }
    for (int i = 0; i < 50; i++) {
      aggregator.add(key("b/b%02d".formatted(i), 1000)); // displaces a subtree
    }
    aggregator.add(key("c", 1));

    assertThat(aggregator.finish().getRoot().getChildrenList())
        .map(UsageAggregatorTest::name)
        .containsExactly("b/");
  }

  @Test
  void long_names_are_truncated_but_summed_separately() {
    UsageAggregator aggregator = aggregator("x", 1, 10);
    List.of("a/1", "a/2", "b/1").forEach(end -> aggregator.add(key("x".repeat(9000) + end, 1)));
    UsageSummary summary = aggregator.finish().build();

    assertThat(summary.getSerializedSize()).isLessThan(9000);
    assertThat(summary.getRoot().getChildrenList())
        .allMatch(UsageEntry::getTruncated)
        .map(UsageEntry::getKeys)
        .containsExactly(2L, 1L);
  }
}
