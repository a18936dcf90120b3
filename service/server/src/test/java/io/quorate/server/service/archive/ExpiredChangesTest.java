package io.quorate.server.service.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.kv.Changes;
import io.quorate.kv.ExpiredViewException;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.server.keyspace.watch.ChangeFeed;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/// An archiver whose files were reclaimed.
class ExpiredChangesTest {
  private final Changes expired = new Changes(new ExpiredLog(), 10, -1);
  private int losses;

  private static final class ExpiredLog implements ChangeLog.View {
    @Override
    public KeyValue read(long revision, int sub) {
      throw new ExpiredViewException(new IOException());
    }

    @Override
    public boolean isInMemory(long revision, int sub) {
      return false;
    }

    @Override
    public Iterator<ChangeLog.LoggedChange> from(long first) {
      throw new ExpiredViewException(new IOException());
    }

    @Override
    public boolean isExpiredFrom(long first) {
      return true;
    }
  }

  private static Changes compactedAt(long revision) {
    return new Changes(new MemoryChangeLog().view(), revision + 10, revision);
  }

  @Test
  void compacted_changes_are_out_of_range() {
    assertThatThrownBy(
            new ChangesBetween(List.of(expired, compactedAt(10)), 5, 20, () -> losses++)::next)
        .hasMessageStartingWith("OUT_OF_RANGE");
    assertThat(losses).isEqualTo(1);
  }

  @Test
  void changes_that_may_be_in_new_files_are_worth_a_retry() {
    assertThatThrownBy(new ChangesBetween(List.of(expired), 5, 10, () -> losses++)::next)
        .isInstanceOf(ExpiredViewException.class);
    assertThat(losses).isZero();
  }

  @Test
  void an_archiver_that_has_lost_keeps_nothing_until_it_moves_on() {
    ChangeFeed feed = new ChangeFeed(expired);
    ChangeFeed.Reader reader = feed.reader();
    feed.publish(compactedAt(10));
    assertThat(reader.keepAfter(5)).isFalse();
    feed.publish(compactedAt(20));
    assertThat(reader.keepAfter(5)).isTrue();
    assertThat(reader.states()).hasSize(1);

    feed.publish(compactedAt(30));
    assertThat(reader.keepAfter(25)).isTrue();
    assertThat(reader.states()).hasSize(2);
  }

  @Test
  void an_expired_state_is_no_loss_if_a_later_one_has_the_changes() {
    ChangeFeed feed = new ChangeFeed(expired);
    ChangeFeed.Reader reader = feed.reader();
    feed.publish(compactedAt(5));
    feed.publish(compactedAt(15));
    assertThat(reader.keepAfter(5)).isTrue();
    assertThat(reader.states()).hasSize(3);
  }
}
