package io.quorate.kv.plan;

import static io.quorate.kv.state.TestStore.bytes;
import static io.quorate.kv.state.TestStore.putIgnoringValue;
import static io.quorate.kv.state.TestStore.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Compare.Operand;
import io.quorate.kv.Compare.Relation;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.random.RandomRequests;
import io.quorate.kv.state.KvStore;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecidedWriteTest {
  private static final int COMMANDS = 4000;

  /// Sometimes another command is executed after the values were read.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void a_decided_write_does_the_same_and_has_the_same_answer(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    RandomRequests requests = new RandomRequests(random).withFewLeases();
    KvStore ordinary = new KvStore();
    KvStore deciding = new KvStore();
    int decided = 0;
    for (int i = 0; i < COMMANDS; i++) {
      Command command = requests.command(ordinary.revision());
      if (!RandomRequests.isAcceptable(command)
          || !(command instanceof KvOperation write)
          || (command instanceof Command.Txn txn && txn.isReadOnly())) {
        continue;
      }
      Command submitted = deciding.view().decided(write).<Command>map(txn -> txn).orElse(command);
      decided += submitted.equals(command) ? 0 : 1;
      if (random.nextInt(4) == 0) {
        Command.Put before = requests.put();
        if (RandomRequests.isAcceptable(before)) {
          assertThat(deciding.apply(before)).isEqualTo(ordinary.apply(before));
        }
      }
      KvResult result = deciding.apply(KvCodec.encode(submitted));
      assertThat(result instanceof KvResponse done ? DecidedWrite.answer(write, done) : result)
          .as("command %d: %s", i, command)
          .isEqualTo(ordinary.apply(command));
    }
    assertThat(decided).isGreaterThan(COMMANDS / 50);
    assertThat(deciding.view().hash(0)).isEqualTo(ordinary.view().hash(0));
  }

  @Test
  void the_changes_of_a_decided_write_need_no_stored_value() {
    KvStore store = new KvStore();
    store.apply(putOf("a", "1"));
    Compare equal = new Compare(bytes("a"), Relation.EQUAL, new Operand.Value(bytes("1")));
    Command.Txn txn =
        new Command.Txn(List.of(equal), List.of(putOf("b", "2"), putIgnoringValue("a")), List.of());
    Compare unchanged = new Compare(bytes("a"), Relation.EQUAL, new Operand.ModRevision(2));
    assertThat(store.view().decided(txn))
        .contains(
            new Command.Txn(
                List.of(unchanged, unchanged),
                List.of(
                    new Command.Txn(
                        List.of(), List.of(putOf("b", "2"), putOf("a", "1")), List.of())),
                List.of(txn)));
  }

  @Test
  void values_of_a_range_and_in_a_nested_txn_are_not_compared_again() {
    KvStore store = new KvStore();
    store.apply(putOf("a", "1"));
    store.apply(putOf("b", "1"));
    Compare all =
        new Compare(bytes("a"), bytes("c"), Relation.EQUAL, new Operand.Value(bytes("1")));
    Command.Txn nested = new Command.Txn(List.of(all), List.of(putOf("c", "2")), List.of());
    Command.Txn txn = new Command.Txn(List.of(all), List.of(nested), List.of());
    Command.Txn decided = store.view().decided(txn).orElseThrow();
    assertThat(decided.compares()).noneMatch(Compare::needsValue);
    assertThat((Command.Txn) decided.success().getFirst()).matches(same -> !same.comparesValues());

    store.apply(putOf("bb", "3"));
    KvResponse.Txn response =
        (KvResponse.Txn) DecidedWrite.answer(txn, (KvResponse) store.apply(decided));
    assertThat(response.succeeded()).as("another key has another value").isFalse();
    assertThat(response.responses()).isEmpty();
  }

  /// Only a deletion to the end of all keys can precede a put of a deleted key.
  @Test
  void a_put_after_the_deletion_of_its_key_keeps_nothing() {
    KvStore store = new KvStore();
    store.apply(putOf("a", "1"));
    Command.DeleteRange all = new Command.DeleteRange(bytes("a"), Bytes.wrap(new byte[1]), false);
    Command.Txn txn = new Command.Txn(List.of(), List.of(all, putIgnoringValue("a")), List.of());
    assertThat(RequestCheck.check(txn, RequestCheck.OPS_MAX)).isEmpty();
    assertThat(store.view().decided(txn)).isEmpty();
  }
}
