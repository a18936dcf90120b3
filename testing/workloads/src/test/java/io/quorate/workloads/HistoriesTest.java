package io.quorate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoriesTest {
  @TempDir private Path folder;

  /// The trial goes on after such a round, and the next one writes to the same file.
  @Test
  void the_history_of_each_undecided_round_stays() {
    List<Judgement> rounds = List.of(undecided("first"), undecided("second"));

    Path first = folder.resolve("undecided-1-some.jsonl");
    Path second = folder.resolve("undecided-2-some.jsonl");
    assertThat(rounds).extracting(Judgement::verdict).containsOnly(Judgement.Verdict.UNDECIDED);
    assertThat(rounds.getFirst().explanation()).contains("stays in " + first);
    assertThat(rounds.getLast().explanation()).contains("stays in " + second);
    assertThat(first).content().contains("first");
    assertThat(second).content().contains("second");
  }

  @Test
  void a_deferred_call_keeps_its_place_and_is_left_out_unless_it_succeeds() {
    assertThat(objectionToReadOfNothing(true)).isEmpty();
    assertThat(objectionToReadOfNothing(false)).isPresent();
  }

  private static Optional<String> objectionToReadOfNothing(boolean beginsBeforeWrite) {
    HistoryWriter history = new HistoryWriter(Optional.empty(), new Clock(Environment.system()));
    HistoryWriter.DeferredCall early = history.deferCall();
    history.call(0, "write", List.of("key", "value"));
    history.ok(0, "write", null);
    HistoryWriter.DeferredCall late = history.deferCall();
    (beginsBeforeWrite ? early : late).ok(1, "read", "key", null);
    return history.objection("linearizable:kv");
  }

  /// The checker cannot tell which of two equal appends came first.
  private Judgement undecided(String key) {
    HistoryWriter history =
        new HistoryWriter(
            Optional.of(folder.resolve("some.jsonl")), new Clock(Environment.system()));
    List<Object> write = List.of(List.of("append", key, 1));
    List<Object> read = List.of(List.of("r", key, List.of(1, 1)));
    history.call(0, "txn", write);
    history.ok(0, "txn", write);
    history.call(1, "txn", write);
    history.ok(1, "txn", write);
    history.call(2, "txn", read);
    history.ok(2, "txn", read);
    return new Histories("some", "serializable:txn", null, history) {
      @Override
      public Client client(EtcdClient connection, RandomGenerator random) {
        throw new AssertionError("judging needs no client");
      }
    }.judge();
  }
}
