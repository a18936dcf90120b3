package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.deletionOf;
import static io.quorate.kv.state.TestStore.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactionTest {
  private final TestStore kv = new TestStore();

  // ---- which revisions

  @Test
  void the_current_revision_can_be_compacted_and_a_later_one_cannot() {
    kv.put("a", "1");
    assertThat(kv.apply(new Command.Compact(3, false))).isEqualTo(KvError.FUTURE_REVISION);
    assertThat(kv.apply(new Command.Compact(2, false))).isEqualTo(new KvResponse.Compact(2));
    assertThat(kv.store().compactRevision()).isEqualTo(2);
  }

  @Test
  void a_revision_is_compacted_once() {
    kv.put("a", "1");
    kv.put("a", "2");
    kv.compact(2);
    assertThat(kv.apply(new Command.Compact(2, false))).isEqualTo(KvError.COMPACTED);
    assertThat(kv.apply(new Command.Compact(1, true))).isEqualTo(KvError.COMPACTED);
    assertThat(kv.apply(new Command.Compact(3, true))).isEqualTo(new KvResponse.Compact(3));
  }

  /// Without a compaction the compacted revision is -1.
  @Test
  void revision_zero_can_be_compacted_as_the_first_and_minus_one_never() {
    assertThat(kv.apply(new Command.Compact(-1, false))).isEqualTo(KvError.COMPACTED);
    assertThat(kv.apply(new Command.Compact(0, false))).isEqualTo(new KvResponse.Compact(1));
    assertThat(kv.apply(new Command.Compact(0, false))).isEqualTo(KvError.COMPACTED);
  }

  // ---- what stays

  @Test
  void versions_visible_at_the_compacted_revision_or_later_remain() {
    kv.put("a", "1");
    kv.put("a", "2");
    kv.put("b", "1");
    kv.put("a", "3");
    kv.compactCompletely(4);
    assertThat(kv.get(Ranges.key("a").at(4)))
        .isEqualTo(new KeyValue(bytes("a"), bytes("2"), 2, 3, 2, 0));
    assertThat(kv.get("a")).isEqualTo(new KeyValue(bytes("a"), bytes("3"), 2, 5, 3, 0));
    assertThat(kv.keys(Ranges.everything().at(4))).containsExactly("a", "b");
  }

  @Test
  void a_key_that_was_deleted_before_the_compacted_revision_leaves_nothing() {
    kv.put("a", "1");
    kv.delete("a");
    kv.put("b", "1");
    kv.compactCompletely(4);
    assertThat(kv.keys(Ranges.everything().at(4))).containsExactly("b");
    kv.put("a", "2");
    assertThat(kv.get("a")).isEqualTo(new KeyValue(bytes("a"), bytes("2"), 5, 5, 1, 0));
  }

  @Test
  void a_deletion_at_the_compacted_revision_stays_for_watches_until_the_next_compaction() {
    kv.put("a", "1");
    kv.delete("a");
    kv.compactCompletely(3);
    assertThat(kv.store().view().changes(3, 3)).containsExactly(KeyValue.deletion(bytes("a"), 3));
    kv.restart();
    assertThat(kv.store().view().changes(3, 3)).containsExactly(KeyValue.deletion(bytes("a"), 3));
    kv.put("b", "1");
    kv.compactCompletely(4);
    assertThat(kv.store().view().changes(4, 4))
        .containsExactly(new KeyValue(bytes("b"), bytes("1"), 4, 4, 1, 0));
  }

  @Test
  void changes_from_the_compacted_revision_on_are_kept() {
    kv.put("a", "1");
    kv.put("a", "2");
    kv.put("a", "3");
    kv.compactCompletely(3);
    assertThat(kv.store().view().changes(3, 9))
        .containsExactly(
            new KeyValue(bytes("a"), bytes("2"), 2, 3, 2, 0),
            new KeyValue(bytes("a"), bytes("3"), 2, 4, 3, 0));
    assertThatThrownBy(() -> kv.store().view().changes(2, 9))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("compacted up to revision 3");
  }

  @Test
  void of_two_changes_to_a_key_in_the_compacted_revision_the_second_is_kept() {
    kv.put("a", "1");
    // etcd's check of duplicate keys lets a deletion without an end pass.
    kv.txn(deletionOf("a", "\0"), putOf("a", "2"));
    assertThat(kv.store().view().changes(3, 3)).hasSize(2);
    kv.compact(3);
    KeyValue second = new KeyValue(bytes("a"), bytes("2"), 3, 3, 1, 0);
    assertThat(kv.store().view().changes(3, 3)).containsExactly(second);
    kv.restart();
    assertThat(kv.store().view().changes(3, 3)).containsExactly(second);
  }

  // ---- in small steps

  @Test
  void memory_is_freed_in_steps_without_visible_effect() {
    TestStore untouched = new TestStore();
    for (int i = 0; i < 12_000; i++) {
      String key = "key" + i % 5000;
      kv.put(key, "value" + i);
      untouched.put(key, "value" + i);
    }
    kv.compact(11_500);
    untouched.compact(11_500);
    assertThat(kv.store().isCompactionDone()).isFalse();
    int steps = 1;
    while (kv.store().continueCompaction()) {
      steps++;
      assertThat(kv.hash()).isEqualTo(untouched.hash());
      assertThat(kv.snapshot()).isEqualTo(untouched.snapshot());
      assertThat(kv.range(Ranges.everything().at(11_500)))
          .isEqualTo(untouched.range(Ranges.everything().at(11_500)));
    }
    assertThat(steps).isGreaterThan(5);
    assertThat(kv.store().isCompactionDone()).isTrue();
    assertThat(untouched.store().isCompactionDone()).isFalse();
    assertThat(kv.snapshot()).isEqualTo(untouched.snapshot());
  }

  @Test
  void a_store_that_is_never_idle_frees_memory_with_its_changes() {
    for (int i = 0; i < 1000; i++) {
      kv.put("key" + i, "1");
    }
    kv.compact(kv.revision());
    int changes = 0;
    while (!kv.store().isCompactionDone()) {
      kv.put("other", "1");
      changes++;
    }
    assertThat(changes).isLessThanOrEqualTo(500);
  }

  @Test
  void a_compaction_can_start_before_the_previous_one_has_finished() {
    for (int i = 0; i < 1000; i++) {
      kv.put("key" + i % 10, "1");
      if (i % 300 == 299) {
        kv.compact(kv.revision());
      }
    }
    TestStore tidy = new TestStore();
    for (int i = 0; i < 1000; i++) {
      tidy.put("key" + i % 10, "1");
    }
    tidy.compactCompletely(kv.store().compactRevision());
    kv.continueCompaction();
    assertThat(kv.snapshot()).isEqualTo(tidy.snapshot());
    assertThat(kv.store().continueCompaction()).isFalse();
  }

  /// Searching the chain anew for each of its changes would take minutes.
  @Test
  void a_key_with_many_versions_is_compacted_in_linear_time() {
    int versions = 100_000;
    for (int i = 0; i < versions / 2; i++) {
      kv.put("hot", "1");
      kv.delete("hot");
    }
    kv.compactCompletely(versions / 2);
    assertThat(kv.store().view().changes(versions / 2, versions / 2 + 1)).hasSize(2);
    assertThat(kv.get(Ranges.key("hot").at(versions / 2))).isNotNull();
  }

  @Test
  void views_are_not_affected_by_later_compactions() {
    for (int i = 0; i < 100; i++) {
      kv.put("key" + i % 3, "" + i);
    }
    KvView before = kv.store().view();
    RangeResult past = before.range(Ranges.everything().at(50).build());
    kv.compactCompletely(90);
    assertThat(before.range(Ranges.everything().at(50).build())).isEqualTo(past);
    assertThat(before.changes(2, 101)).hasSize(100);
    assertThat(before.compactRevision()).isEqualTo(-1);
    assertThat(List.of(kv.store().view().changes(90, 101))).isNotEmpty();
  }

  /// Others wait for each step.
  @Test
  void a_step_checks_fewer_keys_if_it_drops_many_versions() {
    for (int version = 0; version < 1000; version++) {
      for (int key = 0; key < 100; key++) {
        kv.put("key" + key, "");
      }
    }
    kv.compact(50_001);
    int steps = 1;
    while (kv.store().continueCompaction()) {
      steps++;
    }
    assertThat(steps).isGreaterThan(2);
    assertThat(kv.store().bytesInUse()).isBetween(49_900L * 48, 50_200L * 56);
  }
}
