package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.deletionOf;
import static io.quorate.kv.state.TestStore.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.Lease;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.MemoryChangeLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A store that is created from the history of another one.
class HistoryTest {
  private final TestStore kv = new TestStore();

  private static KvStore load(KvSnapshot snapshot) throws MalformedSnapshotException {
    HistoryLoader loader = new HistoryLoader(new KeyTree(), new MemoryChangeLog());
    for (Lease lease : snapshot.leases()) {
      loader.addLease(lease.id(), lease.ttl());
    }
    for (HistoryEntry entry : history(snapshot)) {
      loader.add(entry);
    }
    return loader.finish(snapshot.revision(), snapshot.compactRevision());
  }

  private static List<HistoryEntry> history(KvSnapshot snapshot) {
    List<HistoryEntry> entries = new ArrayList<>();
    snapshot.history().forEachRemaining(entries::add);
    return entries;
  }

  private static KeyValue put(String key, long revision, long lease) {
    return new KeyValue(bytes(key), Bytes.EMPTY, revision, revision, 1, lease);
  }

  @Test
  void a_store_has_the_content_and_the_hash_of_the_one_whose_history_it_gets()
      throws MalformedSnapshotException {
    for (int i = 0; i < 2000; i++) {
      kv.put("key" + i % 300, "value" + i);
      if (i % 7 == 0) {
        kv.txn(putOf("twice", "1"), deletionOf("key" + i % 300), putOf("other" + i, "2"));
      }
      if (i % 501 == 500) {
        kv.compact(kv.revision() - 100);
      }
    }
    KvStore loaded = load(kv.store().snapshot());
    assertThat(loaded.view().hash(0)).isEqualTo(kv.hash());
    assertThat(TestStore.snapshotOf(loaded.snapshot())).isEqualTo(kv.snapshot());
  }

  @Test
  void a_history_begins_with_what_the_last_compaction_has_kept() {
    kv.put("a", "1");
    kv.put("a", "2");
    kv.put("b", "3");
    kv.delete("b");
    kv.put("c", "4");
    kv.compact(5);
    assertThat(history(kv.store().snapshot()))
        .extracting(entry -> entry.kv().modRevision())
        .containsExactly(3L, 5L, 6L);
  }

  @Test
  void keys_stay_attached_to_their_leases() throws MalformedSnapshotException {
    kv.apply(new Command.GrantLease(7, 60));
    kv.apply(new Command.Put(bytes("a"), bytes("1"), 7, false, false, false));
    KvStore loaded = load(kv.store().snapshot());
    assertThat(loaded.lease(7)).map(Lease::ttl).contains(60L);
    assertThat(loaded.keysOf(7)).containsExactly(bytes("a"));
  }

  /// etcd keeps such a key for ever. The store needs a lease that exists.
  @Test
  void a_key_whose_lease_is_missing_never_expires() throws MalformedSnapshotException {
    HistoryLoader loader = new HistoryLoader(new KeyTree(), new MemoryChangeLog());
    loader.add(new HistoryEntry(put("a", 2, 9), 0));
    KvStore loaded = loader.finish(2, -1);
    assertThat(loader.missingLeases()).isEqualTo(1);
    assertThat(loaded.lease(9)).map(Lease::ttl).contains(9_000_000_000L);
    assertThat(loaded.keysOf(9)).containsExactly(bytes("a"));
  }

  @Test
  void the_revision_can_be_higher_than_that_of_the_last_change() throws MalformedSnapshotException {
    HistoryLoader loader = new HistoryLoader(new KeyTree(), new MemoryChangeLog());
    loader.add(new HistoryEntry(put("a", 2, 0), 0));
    loader.add(new HistoryEntry(new KeyValue(bytes("a"), Bytes.EMPTY, 2, 3, 2, 0), 0));
    KvStore loaded = loader.finish(1000, 1000);
    assertThat(loaded.revision()).isEqualTo(1000);
    assertThat(history(loaded.snapshot())).hasSize(1);
  }

  @Test
  void changes_that_do_not_follow_each_other_are_refused() throws MalformedSnapshotException {
    HistoryLoader loader = new HistoryLoader(new KeyTree(), new MemoryChangeLog());
    loader.add(new HistoryEntry(put("a", 5, 0), 1));
    assertThatThrownBy(() -> loader.add(new HistoryEntry(put("b", 5, 0), 1)))
        .isInstanceOf(MalformedSnapshotException.class)
        .hasMessage("invalid change at revision 5.1");
    assertThatThrownBy(() -> loader.add(new HistoryEntry(put("b", 4, 0), 0)))
        .isInstanceOf(MalformedSnapshotException.class);
    assertThatThrownBy(() -> loader.finish(4, -1)).isInstanceOf(MalformedSnapshotException.class);
  }
}
