package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.deletionOf;
import static io.quorate.kv.state.TestStore.putOf;
import static io.quorate.kv.state.TestStore.txnOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import java.util.List;
import org.junit.jupiter.api.Test;

/// By how much requests can make a store grow, and what it has grown by.
class StorageGrowthTest {
  private final TestStore kv = new TestStore();

  private long inUse() {
    return kv.store().bytesInUse();
  }

  @Test
  void a_put_adds_what_its_version_takes() {
    Command.Put put = putOf("key", "value");
    assertThat(StorageGrowth.of(put)).isEqualTo(KeyValue.footprint(8));
    kv.apply(put);
    assertThat(inUse()).isEqualTo(StorageGrowth.of(put));
    kv.apply(put);
    assertThat(inUse())
        .as("the revision before is still there")
        .isEqualTo(2 * StorageGrowth.of(put));
  }

  @Test
  void a_put_that_keeps_the_value_writes_it_once_more() {
    Command.Put put = putOf("key", "value");
    Command.Put keeping = new Command.Put(put.key(), Bytes.EMPTY, 0, false, true, false);
    kv.apply(put);
    long before = inUse();
    for (KvOperation request : List.of(keeping, txnOf(txnOf(keeping)))) {
      assertThat(StorageGrowth.keepsValues(request)).isTrue();
      assertThat(StorageGrowth.of(request, kv.store().view())).isEqualTo(StorageGrowth.of(put));
    }
    kv.apply(keeping);
    assertThat(inUse()).isEqualTo(before + StorageGrowth.of(put));
    assertThat(StorageGrowth.keepsValues(txnOf(put, deletionOf("a")))).isFalse();
  }

  @Test
  void reads_and_deletions_do_not_count() {
    assertThat(StorageGrowth.of(deletionOf("a", "z"))).isZero();
    assertThat(StorageGrowth.of(Ranges.key("a").build())).isZero();
    assertThat(StorageGrowth.of(txnOf(deletionOf("a"), Ranges.key("b").build()))).isZero();
    assertThat(StorageGrowth.of(new TransactionPart(List.of(), List.of(deletionOf("a"))))).isZero();
  }

  @Test
  void of_a_txn_the_branch_counts_that_adds_more_and_nested_ones_in_it() {
    Command.Put small = putOf("a", "1");
    Command.Put large = putOf("b", "12345");
    assertThat(StorageGrowth.of(txnOf(small, deletionOf("c"), large)))
        .isEqualTo(StorageGrowth.of(small) + StorageGrowth.of(large));
    assertThat(StorageGrowth.of(new Command.Txn(List.of(), List.of(small), List.of(large))))
        .isEqualTo(StorageGrowth.of(large));
    assertThat(StorageGrowth.of(txnOf(small, txnOf(large, small))))
        .isEqualTo(2 * StorageGrowth.of(small) + StorageGrowth.of(large));
  }

  @Test
  void a_part_of_a_transaction_adds_what_it_puts() {
    Command.Put put = putOf("a", "1");
    assertThat(StorageGrowth.of(new TransactionPart(List.of(), List.of(put, deletionOf("b")))))
        .isEqualTo(StorageGrowth.of(put));
  }

  @Test
  void a_compaction_frees_the_memory_of_deleted_keys() {
    kv.put("a", "1");
    kv.put("a", "2");
    kv.put("b", "1");
    long before = inUse();
    kv.delete("a");
    assertThat(inUse()).as("the record of the deletion").isGreaterThan(before);
    kv.put("b", "2");
    kv.compactCompletely(kv.revision());
    assertThat(inUse()).as("of b the newest").isEqualTo(StorageGrowth.of(putOf("b", "2")));
  }

  @Test
  void a_restored_store_does_not_count_obsolete_versions() {
    kv.put("a", "1");
    kv.put("a", "2");
    kv.put("b", "1");
    kv.compact(3);
    kv.restart();
    long restored = inUse();
    assertThat(restored)
        .isEqualTo(StorageGrowth.of(putOf("a", "2")) + StorageGrowth.of(putOf("b", "1")));
    kv.continueCompaction();
    assertThat(inUse()).isEqualTo(restored);
  }

  /// A quota is checked before the prepare. What was promised then must still fit at the commit.
  @Test
  void prepared_transactions_count_until_they_finish() {
    long before = inUse();
    long growth = StorageGrowth.of(putOf("a", "1"));
    TransactionPart work = new TransactionPart(List.of(), List.of(putOf("a", "1")));
    Bytes name = TestStore.bytes("t");
    kv.apply(new Command.Prepare(name, Bytes.EMPTY, work));
    assertThat(inUse()).isEqualTo(before + growth);
    kv.restart();
    assertThat(inUse()).as("from a snapshot").isEqualTo(before + growth);
    kv.apply(new Command.Finish(name, true));
    assertThat(inUse()).as("as a version of a key").isEqualTo(before + growth);
    ReadSetEntry seen = new ReadSetEntry(TestStore.bytes("b"), Bytes.EMPTY, 1, 0);
    kv.apply(new Command.Prepare(name, Bytes.EMPTY, new TransactionPart(List.of(seen), List.of())));
    assertThat(inUse()).isGreaterThan(before + growth);
    kv.apply(new Command.Finish(name, false));
    assertThat(inUse()).isEqualTo(before + growth);
  }
}
