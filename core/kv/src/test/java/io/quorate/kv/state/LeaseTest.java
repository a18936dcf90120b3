package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.putOf;
import static io.quorate.kv.state.TestStore.txnOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Conflict;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.Lease;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseTest {
  private final TestStore kv = new TestStore();

  private static Command.Put leased(String key, long lease) {
    return new Command.Put(bytes(key), bytes("v"), lease, false, false, false);
  }

  @Test
  void the_end_of_a_lease_deletes_its_keys_in_one_revision() {
    assertThat(kv.apply(new Command.GrantLease(7, 10))).isEqualTo(new KvResponse.GrantLease(1));
    kv.apply(leased("b", 7));
    kv.apply(leased("a", 7));
    kv.put("c", "stays");
    assertThat(kv.store().keysOf(7)).containsExactly(bytes("a"), bytes("b"));
    assertThat(kv.apply(new Command.RevokeLease(7))).isEqualTo(new KvResponse.RevokeLease(5));
    assertThat(kv.store().view().changes(5, 5))
        .containsExactly(KeyValue.deletion(bytes("a"), 5), KeyValue.deletion(bytes("b"), 5));
    assertThat(kv.get("c")).isNotNull();
    assertThat(kv.apply(leased("a", 7))).isEqualTo(KvError.LEASE_NOT_FOUND);
    assertThat(kv.apply(new Command.RevokeLease(7))).isEqualTo(KvError.LEASE_NOT_FOUND);
  }

  @Test
  void a_lease_without_keys_ends_without_a_revision() {
    kv.apply(new Command.GrantLease(7, 10));
    assertThat(kv.apply(new Command.GrantLease(7, 20))).isEqualTo(KvError.LEASE_EXISTS);
    assertThat(kv.store().lease(7)).contains(new Lease(7, 1, 10));
    assertThat(kv.apply(new Command.RevokeLease(7))).isEqualTo(new KvResponse.RevokeLease(1));
  }

  @Test
  void a_key_belongs_to_the_lease_of_its_last_put() {
    kv.apply(new Command.GrantLease(1, 10));
    kv.apply(new Command.GrantLease(2, 10));
    kv.apply(leased("moved", 1));
    kv.apply(leased("moved", 2));
    kv.apply(leased("detached", 1));
    kv.put("detached", "");
    kv.apply(leased("deleted", 1));
    kv.delete("deleted");
    kv.apply(leased("kept", 1));
    kv.apply(TestStore.putIgnoringLease("kept", "2"));
    assertThat(kv.store().keysOf(1)).containsExactly(bytes("kept"));
    assertThat(kv.store().keysOf(2)).containsExactly(bytes("moved"));
  }

  @Test
  void a_txn_with_an_unknown_lease_changes_nothing() {
    assertThat(kv.apply(txnOf(putOf("a", "1"), leased("b", 3)))).isEqualTo(KvError.LEASE_NOT_FOUND);
    assertThat(kv.revision()).isEqualTo(1);
  }

  @Test
  void a_prepared_transaction_keeps_the_leases_that_it_needs() {
    kv.apply(new Command.GrantLease(1, 10));
    kv.apply(leased("a", 1));
    Bytes attaching = bytes("t1");
    Bytes deleting = bytes("t2");
    kv.apply(prepare(attaching, leased("b", 1)));
    kv.apply(prepare(deleting, new Command.DeleteRange(bytes("a"))));
    assertThat(kv.apply(new Command.RevokeLease(1)))
        .isEqualTo(new Conflict.Locked(List.of(attaching, deleting)));
    kv.apply(new Command.Finish(attaching, true));
    kv.apply(new Command.Finish(deleting, false));
    assertThat(kv.store().keysOf(1)).containsExactly(bytes("a"), bytes("b"));
    assertThat(kv.apply(new Command.RevokeLease(1))).isInstanceOf(KvResponse.RevokeLease.class);
  }

  private static Command.Prepare prepare(Bytes transaction, KvOperation.Write write) {
    return new Command.Prepare(
        transaction, Bytes.EMPTY, new TransactionPart(List.of(), List.of(write)));
  }

  @Test
  void a_snapshot_contains_the_leases() {
    for (long lease = 1; lease <= 20_000; lease++) {
      kv.apply(new Command.GrantLease(lease, lease));
    }
    kv.apply(leased("a", 9));
    List<Bytes> snapshot = kv.snapshot();
    List<Lease> leases = List.copyOf(kv.store().leasesAfter(0));
    kv.restart();
    assertThat(kv.store().leasesAfter(0)).hasSize(20_000).containsExactlyElementsOf(leases);
    assertThat(kv.store().keysOf(9)).containsExactly(bytes("a"));
    assertThat(kv.snapshot()).isEqualTo(snapshot);
  }

  @Test
  void only_the_last_member_that_has_taken_over_lets_leases_expire() {
    kv.apply(new Command.GrantLease(5, 10));
    kv.apply(new Command.RevokeLease(5));
    kv.apply(new Command.GrantLease(5, 10));
    assertThat(kv.apply(new Command.TakeOverLeases()))
        .isEqualTo(new KvResponse.TakeOverLeases(1, 1));
    assertThat(kv.apply(new Command.TakeOverLeases()))
        .isEqualTo(new KvResponse.TakeOverLeases(1, 2));
    kv.restart();
    assertThat(kv.apply(new Command.ExpireLease(1, 2))).isEqualTo(KvError.LEASES_TAKEN_OVER);
    assertThat(kv.apply(new Command.ExpireLease(2, 1))).isEqualTo(KvError.LEASE_NOT_FOUND);
    assertThat(kv.store().hasEnded(1)).isTrue();
    assertThat(kv.store().hasEnded(2)).isFalse();
    assertThat(kv.apply(new Command.ExpireLease(2, 2))).isInstanceOf(KvResponse.RevokeLease.class);
    kv.restart(); // a number is never used again, even if there are no leases
    kv.apply(new Command.GrantLease(5, 10));
    assertThat(kv.store().lease(5)).contains(new Lease(5, 3, 10));
  }

  /// A release without leases must be able to read all other snapshots and commands.
  @Test
  void only_what_needs_leases_has_the_new_format() {
    kv.put("a", "1");
    assertThat(formatOf(kv.snapshot())).isEqualTo(1);
    assertThat(KvCodec.encode(putOf("a", "1")).at(0)).isEqualTo((byte) 1);
    kv.apply(new Command.GrantLease(1, 1));
    assertThat(formatOf(kv.snapshot())).isEqualTo(2);
    Bytes grant = KvCodec.encode(new Command.GrantLease(1, 1));
    assertThat(grant.at(0)).isEqualTo((byte) 2);
    byte[] old = grant.toArray();
    old[0] = 1;
    assertThatThrownBy(() -> KvCodec.decode(Bytes.wrap(old)))
        .isInstanceOf(MalformedCommandException.class);
  }

  private static int formatOf(List<Bytes> snapshot) {
    return snapshot.getFirst().at(SnapshotFormat.FRAME_HEAD + 4);
  }
}
