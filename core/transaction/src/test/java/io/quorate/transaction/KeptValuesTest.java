package io.quorate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class KeptValuesTest {
  private static final Bytes KEY = Bytes.utf8("a");

  /// Runs everything at once.
  private static final class AtOnce implements Scheduler {
    @Override
    public void execute(Runnable action) {
      action.run();
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
      action.run();
    }

    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public long wallMillis() {
      return 0;
    }
  }

  /// A keyspace that answers each read with the same key.
  private static final class OneKey extends LocalParticipant {
    private final List<RangeResult> answer;

    @SuppressWarnings("NullAway") // nothing else is used
    OneKey(KeyValue found) {
      super("north", new NodeId(1), null, _ -> true, null);
      this.answer = List.of(new KvResponse.Range(1, List.of(found), false, 1));
    }

    @Override
    @SuppressWarnings("unchecked")
    public <A> void read(
        KvOperation request, Function<KvStore, A> question, Consumer<Outcome<A>> reply) {
      reply.accept(new Outcome.Done<>((A) answer, 1));
    }
  }

  private static List<Object> resolve(KeyValue found) {
    Command.Put keep = new Command.Put(KEY, Bytes.EMPTY, 0, false, true, false);
    List<Object> ends = new ArrayList<>();
    KeptValues.resolve(
        List.of(new Branch(new OneKey(found), new TransactionPart(List.of(), List.of(keep)))),
        new AtOnce(),
        100,
        branches -> branches.forEach(branch -> ends.add(branch.part())),
        ends::add);
    return ends;
  }

  @Test
  void a_put_that_keeps_its_value_contains_it_afterwards() {
    assertThat(resolve(new KeyValue(KEY, Bytes.utf8("old"), 1, 1, 1, 0)).toString())
        .contains("value=old");
  }

  @Test
  @SuppressWarnings("NullAway") // to provoke an error that nobody expects
  void a_transaction_is_refused_if_an_unexpected_error_prevents_that() {
    assertThat(resolve(new KeyValue(KEY, null, 1, 1, 1, 0)))
        .singleElement()
        .isInstanceOf(AbortReason.Unavailable.class);
  }
}
