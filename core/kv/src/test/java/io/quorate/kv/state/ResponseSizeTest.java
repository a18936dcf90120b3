package io.quorate.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResponseSizeTest {
  private static final int VALUE = 1000;
  private static final KvOperation.Range ALL =
      new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("z"));
  private static final Command.Put PUT = TestStore.putOf("x", "1");

  private final TestStore store = new TestStore();

  ResponseSizeTest() {
    for (int i = 0; i < 100; i++) {
      store.apply(new Command.Put(Bytes.utf8("k" + i), Bytes.wrap(new byte[VALUE])));
    }
  }

  private void assertBetween(long least, KvOperation request, long most) {
    assertThat(ResponseSize.canExceed(request, least, VALUE)).as("can exceed").isTrue();
    assertThat(ResponseSize.wouldExceed(request, store.store().view(), least)).isTrue();
    assertThat(ResponseSize.wouldExceed(request, store.store().view(), most)).isFalse();
    if (request instanceof Command command) {
      KvResponse answer = (KvResponse) store.apply(command);
      assertThat(ResponseSize.exceeds(answer, least)).isTrue();
      assertThat(ResponseSize.exceeds(answer, most)).isFalse();
    }
  }

  @Test
  void a_txn_answers_as_often_as_it_reads() {
    assertBetween(100_000, ALL, 110_000);
    assertBetween(300_000, TestStore.txnOf(PUT, ALL, TestStore.txnOf(ALL, ALL)), 330_000);
  }

  @Test
  void values_that_are_left_out_do_not_count() {
    KvResponse answer = (KvResponse) store.store().range(Ranges.everything().keysOnly().build());
    assertThat(ResponseSize.exceeds(answer, 10_000)).isFalse();
  }

  @Test
  void previous_versions_count() {
    assertBetween(1000, TestStore.putWithPrevKv("k1", "1"), 1200);
    assertBetween(99_000, new Command.DeleteRange(Bytes.utf8("k"), Bytes.utf8("l"), true), 110_000);
  }

  @Test
  void values_written_by_a_txn_count_each_time_it_reads_them() {
    Command.Put put = new Command.Put(Bytes.utf8("new"), Bytes.wrap(new byte[VALUE]));
    List<KvOperation> reads = Collections.nCopies(50, new KvOperation.Range(Bytes.utf8("new")));
    assertBetween(
        50_000, TestStore.txnOf(put, new Command.Txn(List.of(), reads, List.of())), 60_000);
  }

  @Test
  void a_txn_must_not_scan_all_keys_repeatedly() {
    store.txn(
        IntStream.range(0, 30_000)
            .mapToObj(key -> TestStore.putOf("many" + key, ""))
            .toArray(KvOperation[]::new));
    Compare all =
        new Compare(
            ALL.key(), ALL.rangeEnd(), Compare.Relation.GREATER, new Compare.Operand.Version(0));
    Command.Txn few = new Command.Txn(Collections.nCopies(300, all), List.of(PUT), List.of());
    Command.Txn many = new Command.Txn(Collections.nCopies(400, all), List.of(PUT), List.of());
    assertThat(ResponseSize.canExceed(few, VALUE, VALUE)).isTrue();
    assertThat(ResponseSize.wouldExceed(few, store.store().view(), VALUE)).isFalse();
    assertThat(ResponseSize.wouldExceed(many, store.store().view(), VALUE)).isTrue();
  }

  @Test
  void most_writes_have_a_provably_small_answer() {
    assertThat(ResponseSize.canExceed(PUT, 100, VALUE)).isFalse();
    assertThat(ResponseSize.canExceed(TestStore.deletionOf("a", "z"), 100, VALUE)).isFalse();
    Command.Txn readOrWrite =
        new Command.Txn(List.of(), List.of(PUT), List.of(new KvOperation.Range(Bytes.utf8("k1"))));
    assertThat(ResponseSize.canExceed(readOrWrite, 2 * VALUE, VALUE)).isFalse();
  }
}
