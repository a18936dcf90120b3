package io.quorate.server.keyspace.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.state.Cleanup;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.server.cluster.Quota;
import io.quorate.server.flags.AutoCompaction;
import io.quorate.server.keyspace.space.CompactionPolicy.AddRevision;
import io.quorate.server.keyspace.space.CompactionPolicy.Compact;
import io.quorate.server.keyspace.space.CompactionPolicy.Reason;
import io.quorate.server.keyspace.space.CompactionPolicy.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CompactionPolicyTest {
  private static final Bytes KEY = Bytes.utf8("a");
  private final KvStore store = new KvStore();
  private final CompactionPolicy policy = new CompactionPolicy(Quota.NONE, new Account(1 << 30), 0);

  /// Each minute has a hundred revisions: revision 100 after the first minute.
  private List<String> compactions(AutoCompaction rule, int minutes) {
    return compactions(rule, 1, minutes);
  }

  private List<String> compactions(AutoCompaction rule, int firstMinute, int lastMinute) {
    List<String> compactions = new ArrayList<>();
    for (int minute = firstMinute; minute <= lastMinute; minute++) {
      while (store.revision() < minute * 100L) {
        var _ = store.apply(new Command.Put(KEY, Bytes.EMPTY));
      }
      policy.observe(store, rule, true, Duration.ofMinutes(minute).toNanos());
      if (policy.next(store).orElse(null) instanceof Compact step) {
        policy.begin(step, store);
        compactions.add("%d min: %d".formatted(minute, step.revision()));
      }
    }
    return compactions;
  }

  @Test
  void a_new_leader_does_not_repeat_the_compaction_of_the_former_one() {
    var _ = store.apply(new Command.Put(KEY, Bytes.EMPTY));
    AutoCompaction rule = new AutoCompaction.Revisions(1);
    policy.observe(store, rule, false, Duration.ofMinutes(5).toNanos());
    policy.observe(store, rule, true, Duration.ofMinutes(6).toNanos());
    assertThat(policy.next(store)).isEmpty();
  }

  @Test
  void the_steps_that_free_kept_deletions_are_retried_only_after_a_failure() {
    for (int i = 0; i < 2000; i++) {
      var _ = store.apply(new Command.Put(Bytes.utf8("a".repeat(1000) + i), Bytes.EMPTY));
    }
    var _ = store.apply(new Command.DeleteRange(KEY, Bytes.utf8("b"), false));
    var _ = store.apply(new Command.Compact(store.revision(), false));
    while (!store.isCompactionDone()) {
      store.continueCompaction();
    }
    failAndRetry(new AddRevision());
    var _ = store.apply(Cleanup.nextRevision(store));
    failAndRetry(new Compact(store.revision(), Reason.KEPT_DELETIONS));
  }

  /// The tombstones of keys without values take as much of the quota as the keys did.
  @Test
  void few_kept_deletions_are_freed_only_at_the_quota() {
    for (int i = 0; i < 2000; i++) {
      var _ = store.apply(new Command.Put(Bytes.utf8("a".repeat(100) + i), Bytes.EMPTY));
    }
    for (int i = 0; i < 20; i++) {
      var _ = store.apply(new Command.Put(Bytes.utf8("b" + i), Bytes.EMPTY));
    }
    Quota quota = new Quota(store.bytesInUse());
    var _ = store.apply(new Command.DeleteRange(Bytes.utf8("b"), Bytes.utf8("c"), false));
    var _ = store.apply(new Command.Compact(store.revision(), false));
    while (!store.isCompactionDone()) {
      store.continueCompaction();
    }
    assertThat(quota.isReached(store.bytesInUse())).isTrue();
    assertThat(policy.next(store)).as("without a quota").isEmpty();

    policy.setQuota(quota);

    assertThat(policy.next(store)).contains(new AddRevision());
  }

  private void failAndRetry(Step step) {
    assertThat(policy.next(store)).contains(step);
    policy.begin(step, store);
    policy.fail(step);
    assertThat(policy.next(store)).contains(step);
    policy.begin(step, store);
    assertThat(policy.next(store)).isEmpty();
  }

  @Test
  void a_period_is_kept_and_compactions_follow_at_the_same_interval() {
    assertThat(compactions(new AutoCompaction.Periodic(Duration.ofMinutes(10)), 40))
        .containsExactly("11 min: 100", "21 min: 1100", "31 min: 2100");
  }

  @Test
  void a_long_period_is_compacted_every_hour() {
    assertThat(compactions(new AutoCompaction.Periodic(Duration.ofHours(3)), 320))
        .containsExactly("186 min: 600", "246 min: 6600", "306 min: 12600");
  }

  @Test
  void the_last_revisions_are_kept() {
    assertThat(compactions(new AutoCompaction.Revisions(1200), 20))
        .containsExactly("15 min: 300", "20 min: 800");
  }

  @Test
  void nothing_is_compacted_without_a_rule() {
    assertThat(compactions(new AutoCompaction.Off(), 300)).isEmpty();
  }

  @Test
  void a_longer_period_does_not_count_the_samples_of_the_shorter_one() {
    assertThat(compactions(new AutoCompaction.Periodic(Duration.ofMinutes(10)), 10)).isEmpty();
    assertThat(compactions(new AutoCompaction.Periodic(Duration.ofHours(1)), 11, 80))
        .containsExactly("76 min: 1600");
  }
}
