package io.quorate.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares packed and unpacked lists with plain ones, at the limits of the packed numbers.
class OlderVersionsTest {
  private record Numbers(long revision, long place) {}

  private record View(OlderVersions versions, List<List<Numbers>> expected) {}

  private final Random random = new Random(1);
  private final List<List<Numbers>> model = new ArrayList<>();
  private OlderVersions versions = new OlderVersions();

  @ParameterizedTest
  @ValueSource(longs = {1, (1L << 31) - 10_000, (1L << 32) - 10_000, 1L << 53})
  void each_copy_keeps_its_versions_while_newer_copies_change(long firstRevision) {
    IntStream.range(0, Node.CAPACITY).forEach(_ -> model.add(new ArrayList<>()));
    List<View> views = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      change(random.nextInt(Node.CAPACITY), firstRevision + step);
      if (step % 200 == 0) {
        views.add(new View(versions, model.stream().map(List::copyOf).toList()));
        versions.copy().add(0, firstRevision + step + 1, 1); // an abandoned copy
        versions = versions.copy();
      }
    }
    views.forEach(OlderVersionsTest::check);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 1L << 32, 7_000_000_000L, 1L << 53})
  void versions_take_as_little_memory_at_high_revisions(long revision) {
    versions.add(0, revision, 1);
    versions.add(0, revision + 1_000_000_000, 1);
    versions.add(1, revision - 1, 1);
    assertThat(versions.memory()).isEqualTo(3L * PackedVersions.VERSION_MEMORY);
  }

  @ParameterizedTest
  @ValueSource(longs = {(1L << 31) - 1, 1L << 31, (1L << 31) + 1, 1L << 32})
  void the_versions_of_a_leaf_may_be_far_apart(long distance) {
    long middle = 7_000_000_000L;
    versions.add(0, middle, 1);
    versions.add(0, middle + distance, 1);
    versions.add(1, middle - distance, 1);
    assertThat(List.of(versions.revision(1, 0), versions.revision(0, 0), versions.revision(0, 1)))
        .containsExactly(middle - distance, middle, middle + distance);
  }

  private void change(int key, long revision) {
    List<Numbers> list = model.get(key);
    switch (random.nextInt(60)) {
      case 0, 1, 2 -> {
        List<Numbers> dropped = list.subList(0, random.nextInt(list.size() + 1));
        assertThat(versions.drop(key, dropped.size()))
            .isEqualTo(dropped.stream().mapToLong(each -> Leaf.length(each.place)).sum());
        dropped.clear();
      }
      case 3 -> {
        int inserted = random.nextInt(Node.CAPACITY);
        versions.remove(key, Node.CAPACITY);
        versions.insert(inserted, Node.CAPACITY - 1);
        model.remove(key);
        model.add(inserted, new ArrayList<>());
      }
      case 4 -> versions.trim();
      default -> {
        long place = Leaf.place(around(1 << 7), around(1 << 14), random.nextBoolean());
        versions.add(key, revision, place);
        list.add(new Numbers(revision, place));
      }
    }
  }

  private int around(int limit) {
    return random.nextInt(50) == 0 ? limit - random.nextInt(2) : random.nextInt(limit);
  }

  private static void check(View view) {
    OlderVersions actual = view.versions;
    assertThat(actual.total()).isEqualTo(view.expected.stream().mapToInt(List::size).sum());
    for (int key = 0; key < Node.CAPACITY; key++) {
      List<Numbers> found = new ArrayList<>();
      for (int i = 0; i < actual.count(key); i++) {
        found.add(new Numbers(actual.revision(key, i), actual.place(key, i)));
        assertThat(actual.newestUpTo(key, actual.revision(key, i))).isEqualTo(i);
        assertThat(actual.newestUpTo(key, actual.revision(key, i) - 1)).isEqualTo(i - 1);
      }
      assertThat(found).isEqualTo(view.expected.get(key));
    }
  }
}
