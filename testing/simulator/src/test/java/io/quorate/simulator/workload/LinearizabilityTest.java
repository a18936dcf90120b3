package io.quorate.simulator.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.Violation;
import io.quorate.simulator.world.World;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks answers of correct and of wrong stores.
class LinearizabilityTest {
  private static final Command.Put PUT = new Command.Put(key(), Bytes.utf8("value"));
  private static final Member ANY =
      new World(1, 3, Settings.TIGHT, false, List.of()).group().members().getFirst();

  private final KvStore store = new KvStore();
  private final AtomicLong now = new AtomicLong();
  private final HistoryRecorder history = new HistoryRecorder(now::incrementAndGet);
  private final AppliedWrites writes = new AppliedWrites(history);
  private final Workload keys = Workload.Kind.KEYS.make();
  private long applied;

  /// The specification behaves like the production store.
  @ParameterizedTest
  @MethodSource("io.quorate.simulator.workload.Workload$Kind#ofGroups")
  void a_sequential_store_is_linearizable(Workload.Kind kind) {
    SplittableRandom random = new SplittableRandom(7);
    Workload workload = kind.make();
    Workload.Behaviour client = workload.client();
    for (int i = 0; i < 1000; i++) {
      switch (client.next("c1-" + i, random)) {
        case Request.Write(var command, var done) -> done.accept(write(command));
        case Request.Change(var command, var done) -> done.accept(store.apply(command));
        case Request.Read(var range, var done) -> done.accept(read(range));
        case Request.LocalRead(var range, _, var done) -> {
          RecordedRequest asked = RecordedRequest.stale(history, 1, range);
          asked.answered((KvResponse.Range) store.range(range));
          done.accept(asked);
        }
        case Request.EarlierRead _ -> {} // not part of the history that is judged here
      }
    }
    assertThatCode(() -> workload.check(history, 1)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(
      value = Workload.Kind.class,
      names = {"REGISTERS", "KEYS"})
  void a_read_that_misses_an_earlier_write_is_detected(Workload.Kind kind) {
    RecordedRequest late = RecordedRequest.linearizable(history, 2, new KvOperation.Range(key()));
    KvResponse.Range before = (KvResponse.Range) store.range(new KvOperation.Range(key()));
    late.answered(before);
    write(PUT);
    RecordedRequest.linearizable(history, 2, new KvOperation.Range(key())).answered(before);
    assertThatThrownBy(() -> kind.make().check(history, 1))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("fits nowhere")
        .hasMessageContaining("process 2");
  }

  @Test
  void a_violation_tells_when_the_requests_were_sent_and_answered() {
    write(PUT);
    RecordedRequest read = RecordedRequest.linearizable(history, 2, new KvOperation.Range(key()));
    read.answered((KvResponse.Range) new KvStore().range(new KvOperation.Range(key())));
    Violation violation =
        catchThrowableOfType(
            Violation.class, () -> Workload.Kind.REGISTERS.make().check(history, 1));
    ClientOperation last =
        ClientOperation.timed(history, violation.example().orElseThrow(), 1).getLast();
    assertThat(last.client()).isEqualTo(2);
    assertThat(last.calledAt()).isEqualTo(now.get() - 1);
    assertThat(last.answeredAt()).contains(now.get());
  }

  @Test
  void concurrent_requests_may_take_effect_in_any_order() {
    RecordedRequest read = RecordedRequest.linearizable(history, 2, new KvOperation.Range(key()));
    KvResponse.Range before = (KvResponse.Range) store.range(new KvOperation.Range(key()));
    write(PUT);
    read.answered(before);
    assertThatCode(() -> keys.check(history, 1)).doesNotThrowAnyException();
  }

  @Test
  void a_write_without_answer_counts_if_the_log_contains_it() {
    Bytes command = KvCodec.encode(PUT);
    writes.call(1, PUT, command);
    KvResponse response = (KvResponse) store.apply(PUT);
    KvResponse.Range seen = read(new KvOperation.Range(key()));
    assertThatThrownBy(() -> keys.check(history, 1))
        .as("not in the log")
        .isInstanceOf(Violation.class);

    HistoryRecorder logged = new HistoryRecorder(() -> 0);
    AppliedWrites loggedWrites = new AppliedWrites(logged);
    loggedWrites.call(1, PUT, command);
    loggedWrites.onApply(ANY, 1, command, response);
    RecordedRequest.linearizable(logged, 2, new KvOperation.Range(key())).answered(seen);
    assertThatCode(() -> keys.check(logged, 1)).doesNotThrowAnyException();
  }

  /// Otherwise it would seem to come after writes that are missing in the history.
  @Test
  void a_write_without_answer_does_not_count_if_it_comes_after_the_end() {
    Bytes command = KvCodec.encode(PUT);
    writes.call(1, PUT, command);
    writes.end();
    var _ = store.apply(PUT);
    writes.onApply(ANY, 2, command, (KvResponse) store.apply(PUT));
    assertThatCode(() -> keys.check(history, 1)).doesNotThrowAnyException();
  }

  private static Bytes key() {
    return Bytes.utf8("register/1");
  }

  private RecordedRequest write(Command command) {
    Bytes encoded = KvCodec.encode(command);
    RecordedRequest asked = writes.call(1, (KvOperation) command, encoded);
    KvResponse response = (KvResponse) store.apply(command);
    writes.onApply(ANY, ++applied, encoded, response);
    asked.answered(response);
    return asked;
  }

  private KvResponse.Range read(KvOperation.Range range) {
    RecordedRequest asked = RecordedRequest.linearizable(history, 1, range);
    KvResponse.Range response = (KvResponse.Range) store.range(range);
    asked.answered(response);
    return response;
  }
}
