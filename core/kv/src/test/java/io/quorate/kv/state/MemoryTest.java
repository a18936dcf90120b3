package io.quorate.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.kv.range.RangeCursor;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Hardly more stays in memory than [KvStore#bytesInUse] counts.
class MemoryTest {
  private static final int LARGE = 100_000;
  private static final int SURPLUS = 64;

  private final TestStore store = new TestStore();

  @Test
  void a_small_put_does_not_keep_the_command_that_it_came_in() {
    Bytes large = Bytes.wrap(new byte[LARGE]);
    store.txn(new Command.Put(Bytes.utf8("large"), large), TestStore.putOf("small", "1"));
    assertThat(held("small")).isLessThan(SURPLUS);
    store.apply(
        new Command.Txn(
            List.of(new Compare(Bytes.utf8("a"), Compare.Relation.EQUAL, valueOf(large))),
            List.of(),
            List.of(TestStore.putOf("small", "2"))));
    assertThat(held("small")).isLessThan(SURPLUS);
  }

  private static Compare.Operand valueOf(Bytes value) {
    return new Compare.Operand.Value(value);
  }

  private long held(String key) {
    KeyValue kv = store.range(Ranges.key(key)).kvs().getFirst();
    return kv.key().memoryWith(kv.value());
  }

  /// The answer may have to wait until there is memory for it.
  @Test
  void a_command_loads_few_of_the_old_values_that_its_answer_contains() {
    Bytes old = Bytes.wrap(new byte[LARGE]);
    List<Bytes> keys =
        IntStream.range(0, 40).mapToObj(key -> Bytes.utf8("key%02d".formatted(key))).toList();
    keys.forEach(key -> store.apply(new Command.Put(key, old)));
    KvResponse.Txn puts =
        store.txn(
            keys.stream()
                .map(key -> new Command.Put(key, old, 0, true, false, false))
                .toArray(KvOperation[]::new));
    KvResponse.DeleteRange deletion =
        (KvResponse.DeleteRange)
            store.apply(new Command.DeleteRange(Bytes.utf8("key"), Bytes.utf8("kez"), true));
    KvResponse.Put last = (KvResponse.Put) puts.responses().getLast();
    assertThat(last.prevKvs()).isInstanceOf(RangeCursor.class);
    assertThat(last.prevKv()).hasValueSatisfying(kv -> assertThat(kv.version()).isEqualTo(1));
    assertThat(deletion.prevKvs()).isInstanceOf(RangeCursor.class).hasSize(40);
    assertThat(deletion.prevKvs().getLast().version()).isEqualTo(2);
  }

  /// References to all that it reads may take more memory than the keys themselves.
  @Test
  void repeated_reads_of_the_same_keys_in_a_txn_do_not_multiply_its_memory() {
    store.txn(
        IntStream.range(0, 60_000)
            .mapToObj(key -> TestStore.putOf("key" + key, ""))
            .toArray(KvOperation[]::new));
    KvOperation.Range all = new KvOperation.Range(Bytes.utf8("key"), Bytes.utf8("kez"));
    KvResponse.Txn response = store.txn(all, TestStore.putOf("key", ""), all);
    store.delete("key", "kez");
    List<KeyValue> first = ((KvResponse.Range) response.responses().getFirst()).kvs();
    List<KeyValue> last = ((KvResponse.Range) response.responses().getLast()).kvs();
    assertThat(last).isInstanceOf(RangeCursor.class).hasSize(60_001);
    assertThat(List.copyOf(last).subList(1, 60_001)).isEqualTo(first);
  }

  /// The log copies each version. All of a large store twice may not fit into memory.
  @Test
  void versions_of_a_snapshot_leave_memory_when_they_are_in_the_log() throws Exception {
    store.put("a", "1");
    store.put("b", "2");
    store.put("c", "3");
    List<Bytes> chunks = new ArrayList<>();
    store.store().snapshot().writeTo(chunk -> chunks.add(Bytes.copyOf(chunk, chunk.remaining())));
    AppendedChanges log = new AppendedChanges();
    KvStore.restore(chunks, _ -> new KeyTree(), log);
    assertThat(log.inMemory).isEqualTo(1);
  }

  /// Counts the changes that are still in memory when the third one is appended.
  private static final class AppendedChanges implements ChangeLog {
    private final MemoryChangeLog log = new MemoryChangeLog();
    private final List<WeakReference<KeyValue>> changes = new ArrayList<>();
    private long inMemory;

    @Override
    public void append(LoggedChange change) {
      log.append(change);
      changes.add(new WeakReference<>(change.kv()));
      if (changes.size() == 3) {
        for (int i = 0; i < 100 && count() > 1; i++) {
          System.gc();
        }
        inMemory = count();
      }
    }

    private long count() {
      return changes.stream().filter(change -> change.get() != null).count();
    }

    @Override
    public View view() {
      return log.view();
    }

    @Override
    public boolean isInMemory(long revision, int sub) {
      return true;
    }

    @Override
    public long memory() {
      return log.memory();
    }

    @Override
    public void dropped(long bytes, KeyTree keys) {}

    @Override
    public boolean maintain(KeyTree keys) {
      return false;
    }
  }
}
