package io.quorate.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.runtime.SnapshotOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayBudgetTest {
  private static final long MIB = 1 << 20;

  private boolean areSnapshotsQueued;
  private final ReplayBudget budget = budget(8 * MIB, 50 * MIB);

  private ReplayBudget budget(long everyBytes, long accountBytes) {
    return new ReplayBudget(
        new SnapshotOptions(everyBytes, 1, 0, 0, 2, 1),
        new MemoryAccounts(MemoryTable.ofHeap(Long.MAX_VALUE).with(Share.LOG, accountBytes)),
        () -> areSnapshotsQueued);
  }

  @Test
  void the_budget_is_twice_the_interval_of_snapshots_or_twice_a_smaller_account() {
    for (ReplayBudget each : List.of(budget, budget(50 * MIB, 8 * MIB))) {
      each.add(16 * MIB);
      assertThat(each.isExceeded()).isFalse();
      each.add(1);
      assertThat(each.isExceeded()).isTrue();
      each.add(-1);
      assertThat(each.isExceeded()).isFalse();
    }
  }

  @Test
  void beyond_the_budget_a_group_takes_a_snapshot_that_costs_less_than_its_replay() {
    assertThat(budget.needsSnapshot(16 * MIB, MIB, 0)).isFalse();
    assertThat(budget.needsSnapshot(17 * MIB, MIB, 0)).isTrue();
    assertThat(budget.needsSnapshot(100 * MIB, MIB, 2 * MIB)).isFalse();
    assertThat(budget.needsSnapshot(100 * MIB, 1000, 0)).isFalse();
  }

  @Test
  void beyond_twice_the_account_any_group_with_entries_takes_one() {
    assertThat(budget.needsSnapshot(101 * MIB, 1, 2 * MIB)).isTrue();
    assertThat(budget.needsSnapshot(101 * MIB, 0, 0)).isFalse();
  }

  @Test
  void replicas_wait_at_four_times_the_account_only_while_snapshots_are_queued() {
    budget.add(200 * MIB);
    assertThat(budget.isExhausted()).isFalse();
    areSnapshotsQueued = true;
    assertThat(budget.isExhausted()).isTrue();
    budget.add(-1);
    assertThat(budget.isExhausted()).isFalse();
  }

  @Test
  void snapshots_do_not_postpone_the_next_check() {
    budget.add(MIB);
    assertThat(budget.claimCheck()).isFalse();
    budget.add(-MIB);
    budget.add(1);
    assertThat(budget.claimCheck()).isTrue();
    assertThat(budget.claimCheck()).isFalse();
  }

  @Test
  void unlimited_options_do_not_overflow() {
    ReplayBudget unlimited = budget(Long.MAX_VALUE, Long.MAX_VALUE);
    areSnapshotsQueued = true;
    unlimited.add(MIB * MIB);

    assertThat(unlimited.isExceeded()).isFalse();
    assertThat(unlimited.isExhausted()).isFalse();
  }
}
