package io.quorate.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A key was put at 2, 4 and 6, deleted at 8 and put again at 10.
class VersionTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private final KeyTree tree = new KeyTree();
  private Version newest;

  @BeforeEach
  void changes() {
    tree.put(KEY, 5, 0, 2, 0);
    tree.put(KEY, 5, 0, 4, 0);
    tree.put(KEY, 5, 0, 6, 0);
    tree.delete(KEY, 8, 0);
    newest = tree.put(KEY, 5, 0, 10, 0);
  }

  @Test
  void a_reader_sees_the_newest_version_that_is_not_younger() {
    assertThat(revisionAt(1)).isZero();
    assertThat(revisionAt(2)).isEqualTo(2);
    assertThat(revisionAt(3)).isEqualTo(2);
    assertThat(revisionAt(7)).isEqualTo(6);
    assertThat(revisionAt(8)).as("deleted").isZero();
    assertThat(revisionAt(9)).as("deleted").isZero();
    assertThat(revisionAt(99)).isEqualTo(10);
  }

  @Test
  void readers_need_the_versions_that_are_visible_at_their_revision_or_later() {
    assertThat(needed(1)).containsExactly(2L, 4L, 6L, 8L, 10L);
    assertThat(needed(4)).containsExactly(4L, 6L, 8L, 10L);
    assertThat(needed(5)).containsExactly(4L, 6L, 8L, 10L);
    assertThat(needed(6)).containsExactly(6L, 8L, 10L);
    assertThat(needed(10)).containsExactly(10L);
    assertThat(needed(99)).containsExactly(10L);
  }

  @Test
  void they_need_deletions_at_their_revision_but_no_earlier_ones() {
    assertThat(needed(8)).containsExactly(8L, 10L);
    assertThat(needed(9)).containsExactly(10L);
    newest = tree.delete(KEY, 12, 0);
    assertThat(needed(12)).containsExactly(12L);
    assertThat(needed(13)).isEmpty();
  }

  @Test
  void a_change_has_replaced_what_was_living_before_its_revision() {
    assertThat(revision(newest.replaced())).as("deleted before").isZero();
    tree.delete(KEY, 12, 0);
    Version second = tree.put(KEY, 1, 0, 12, 1);
    assertThat(revision(second.replaced())).isEqualTo(10);
    assertThat(revision(second.previous())).isEqualTo(12);
    assertThat(second.find(12, 0)).isNotNull().returns(true, Version::isDeletion);
    assertThat(second.find(12, 2)).isNull();
    assertThat(second.find(11, 0)).isNull();
  }

  /// The deletion of many children changes their parent so often.
  @Test
  @Timeout(60)
  void a_key_may_change_very_often_in_one_revision() {
    for (int i = 0; i < 500_000; i++) {
      assertThat(revision(tree.put(KEY, 0, 0, 12, i).replaced())).isEqualTo(10);
    }
  }

  @Test
  void only_the_newest_version_knows_its_numbers() {
    assertThat(newest.createRevision()).isEqualTo(10);
    assertThat(newest.version()).isEqualTo(1);
    Version older = newest.at(1);
    assertThat(older.length()).isEqualTo(8);
    assertThatThrownBy(older::createRevision).isInstanceOf(IllegalStateException.class);
  }

  private long revisionAt(long revision) {
    return revision(newest.visibleAt(revision));
  }

  private static long revision(@Nullable Version version) {
    return version == null ? 0 : version.revision();
  }

  private List<Long> needed(long revision) {
    List<Long> revisions = new ArrayList<>();
    for (int i = newest.firstNeeded(revision); i <= newest.age(); i++) {
      revisions.add(newest.at(i).revision());
    }
    return revisions;
  }
}
