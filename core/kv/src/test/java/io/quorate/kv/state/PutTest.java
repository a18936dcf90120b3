package io.quorate.kv.state;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.putIgnoringLease;
import static io.quorate.kv.state.TestStore.putIgnoringValue;
import static io.quorate.kv.state.TestStore.putWithPrevKv;
import static io.quorate.kv.state.TestStore.txnOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PutTest {
  private final TestStore kv = new TestStore();

  @Test
  void a_put_returns_the_previous_version_if_requested() {
    kv.put("a", "1");
    KvResult asked = kv.apply(putWithPrevKv("a", "2"));
    assertThat(asked)
        .isEqualTo(
            new KvResponse.Put(3, Optional.of(new KeyValue(bytes("a"), bytes("1"), 2, 2, 1, 0))));
    assertThat(kv.put("a", "3").prevKv()).as("not asked for").isEmpty();
  }

  @Test
  void putting_a_new_key_replaces_nothing() {
    assertThat(kv.apply(putWithPrevKv("a", "1")))
        .isEqualTo(new KvResponse.Put(2, Optional.empty()));
    kv.delete("a");
    assertThat(kv.apply(putWithPrevKv("a", "1")))
        .isEqualTo(new KvResponse.Put(4, Optional.empty()));
  }

  @Test
  void a_put_that_ignores_the_value_keeps_it() {
    kv.put("a", "1");
    kv.apply(putIgnoringValue("a"));
    assertThat(kv.get("a")).isEqualTo(new KeyValue(bytes("a"), bytes("1"), 2, 3, 2, 0));
  }

  @Test
  void a_put_that_ignores_the_lease_changes_the_value() {
    kv.put("a", "1");
    kv.apply(putIgnoringLease("a", "2"));
    assertThat(kv.get("a")).isEqualTo(new KeyValue(bytes("a"), bytes("2"), 2, 3, 2, 0));
  }

  @Test
  void a_put_can_only_keep_existing_values_and_leases() {
    assertThat(kv.apply(putIgnoringValue("a"))).isEqualTo(KvError.KEY_NOT_FOUND);
    assertThat(kv.apply(putIgnoringLease("a", "1"))).isEqualTo(KvError.KEY_NOT_FOUND);
    kv.put("a", "1");
    kv.delete("a");
    assertThat(kv.apply(putIgnoringValue("a"))).as("deleted").isEqualTo(KvError.KEY_NOT_FOUND);
  }

  @Test
  void a_lease_that_does_not_exist_is_refused() {
    Command.Put put = new Command.Put(bytes("a"), bytes("1"), 7, false, false, false);
    assertThat(kv.apply(put)).isEqualTo(KvError.LEASE_NOT_FOUND);
  }

  /// A single put checks the lease first, a put in a txn checks the key first.
  @Test
  void a_txn_and_a_put_report_a_missing_lease_and_key_differently() {
    Command.Put put = new Command.Put(bytes("a"), Bytes.EMPTY, 7, false, true, false);
    assertThat(kv.apply(put)).isEqualTo(KvError.LEASE_NOT_FOUND);
    assertThat(kv.apply(txnOf(put))).isEqualTo(KvError.KEY_NOT_FOUND);
  }

  @Test
  void a_value_may_be_empty() {
    kv.put("a", "");
    assertThat(kv.get("a")).isEqualTo(new KeyValue(bytes("a"), Bytes.EMPTY, 2, 2, 1, 0));
  }

  @Test
  void keys_are_bytes_and_not_text() {
    Bytes high = Bytes.wrap(new byte[] {(byte) 0xff});
    Bytes zero = Bytes.wrap(new byte[] {0});
    kv.put("a", "1");
    kv.apply(new Command.Put(high, bytes("1")));
    kv.apply(new Command.Put(zero, bytes("1")));
    assertThat(kv.range(Ranges.everything()).kvs())
        .extracting(KeyValue::key)
        .containsExactly(zero, bytes("a"), high);
  }
}
