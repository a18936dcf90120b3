package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.putOf;
import static io.quorate.kv.state.TestStore.txnOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.TransactionPart;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Commands that access ten thousand keys or more.
class LongCommandTest {
  private static final int MANY = 10_000;
  private static final long LEASE = 7;
  private static final Command.DeleteRange ALL =
      new Command.DeleteRange(bytes("k"), bytes("l"), false);
  private static final Bytes TRANSACTION = bytes("t");

  private final TestStore kv = new TestStore();

  @BeforeEach
  void many_keys_of_one_lease() {
    kv.apply(new Command.GrantLease(LEASE, 10));
    for (int i = 0; i < MANY; i++) {
      kv.apply(new Command.Put(bytes("k" + i), bytes("v"), LEASE, false, false, false));
    }
  }

  @Test
  void the_end_of_a_lease_is_visible_only_when_it_is_complete() {
    long before = kv.revision();
    KvResult result = kv.store().execute(new Command.RevokeLease(LEASE));
    assertThat(kv.store().lease(LEASE)).isPresent();
    assertThat(kv.store().hasEnded(1)).isFalse();
    assertThat(kv.revision()).isEqualTo(before);
    kv.store().complete();
    assertThat(result).isEqualTo(new KvResponse.RevokeLease(before + 1));
    assertThat(kv.store().hasEnded(1)).isTrue();
    assertThat(kv.revision()).isEqualTo(before + 1);
    assertThat(kv.store().view().changes(before + 1, before + 1)).hasSize(MANY);
    assertThat(kv.get("k0")).isNull();
  }

  @Test
  void whatever_accesses_so_many_keys_takes_long() {
    TransactionPart part = new TransactionPart(List.of(), List.of(ALL));
    assertThat(kv.store().takesLong(new Command.RevokeLease(LEASE))).isTrue();
    assertThat(kv.store().takesLong(new Command.ExpireLease(0, 1))).isTrue();
    assertThat(kv.store().takesLong(ALL)).isTrue();
    assertThat(kv.store().takesLong(txnOf(putOf("a", "1"), ALL))).isTrue();
    assertThat(kv.store().takesLong(new Command.Commit(part))).isTrue();
    Command.Prepare prepare = new Command.Prepare(TRANSACTION, Bytes.EMPTY, part);
    assertThat(kv.store().takesLong(prepare)).isTrue();
    kv.apply(prepare);
    assertThat(kv.store().takesLong(new Command.Finish(TRANSACTION, true))).isTrue();
  }

  /// Otherwise a frequent txn with such a read would be several times slower.
  @Test
  void reads_that_visit_few_of_many_keys_do_not() {
    KvOperation.Range first = new KvOperation.Range(bytes("k"), bytes("l"), 1, 0);
    assertThat(kv.store().takesLong(txnOf(putOf("a", "1"), first))).isFalse();
    KvOperation.Range old = new KvOperation.Range(bytes("k"), bytes("l"), 1, kv.revision() - 1);
    assertThat(kv.store().takesLong(txnOf(putOf("a", "1"), old))).isTrue();
  }

  @Test
  void other_commands_do_not() {
    assertThat(kv.store().takesLong(putOf("k1", "1"))).isFalse();
    assertThat(kv.store().takesLong(txnOf(putOf("k1", "1")))).isFalse();
    assertThat(kv.store().takesLong(new Command.DeleteRange(bytes("k1")))).isFalse();
    assertThat(kv.store().takesLong(new Command.Finish(TRANSACTION, true))).isFalse();
    assertThat(kv.store().takesLong(new Command.RevokeLease(8))).isFalse();
    kv.delete("k1");
    assertThat(kv.store().takesLong(new Command.RevokeLease(LEASE))).isFalse();
    assertThat(kv.store().takesLong(ALL)).isFalse();
  }
}
