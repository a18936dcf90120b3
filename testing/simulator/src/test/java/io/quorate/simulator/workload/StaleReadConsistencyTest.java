package io.quorate.simulator.workload;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.junit.jupiter.api.Test;

class StaleReadConsistencyTest {
  private static final Member ANY =
      new World(1, 3, Settings.TIGHT, false, List.of()).group().members().getFirst();
  private static final KvOperation.Range GET = new KvOperation.Range(Bytes.utf8("key"));

  private final KvStore store = new KvStore();
  private final HistoryRecorder history = new HistoryRecorder(() -> 0);
  private final AppliedWrites writes = new AppliedWrites(history);
  private int index;

  @Test
  void a_stale_read_may_have_any_age() {
    KvResponse.Range empty = read();
    write("one");
    KvResponse.Range one = read();
    write("two");
    RecordedRequest.stale(history, 1, GET).answered(one);
    RecordedRequest.stale(history, 1, GET).answered(read());
    RecordedRequest.stale(history, 1, GET).answered(empty);
    assertThatCode(() -> StaleReadConsistency.require(history)).doesNotThrowAnyException();
  }

  @Test
  void a_stale_read_matches_the_state_at_its_revision() {
    write("one");
    KvResponse.Range one = read();
    write("two");
    long revision = read().revision();
    RecordedRequest.stale(history, 1, GET)
        .answered(new KvResponse.Range(revision, one.kvs(), one.more(), one.count()));
    assertThatThrownBy(() -> StaleReadConsistency.require(history))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("get key: [key=one] at 3")
        .hasMessageContaining("but the store held [KeyValue[key=key, value=two");
  }

  @Test
  void a_read_at_an_earlier_revision_matches_the_state_then() {
    write("one");
    KvOperation.Range then = new KvOperation.Range(GET.key(), GET.rangeEnd(), 0, read().revision());
    write("two");
    RecordedRequest.stale(history, 1, then).answered((KvResponse.Range) store.range(then));
    assertThatCode(() -> StaleReadConsistency.require(history)).doesNotThrowAnyException();
    RecordedRequest.stale(history, 1, then).answered(read());
    assertThatThrownBy(() -> StaleReadConsistency.require(history))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("get key at revision 2: [key=two] at 3");
  }

  private void write(String value) {
    Command.Put put = new Command.Put(Bytes.utf8("key"), Bytes.utf8(value));
    Bytes command = KvCodec.encode(put);
    writes.call(1, put, command);
    writes.onApply(ANY, ++index, command, (KvResponse) store.apply(put));
  }

  private KvResponse.Range read() {
    return (KvResponse.Range) store.range(GET);
  }
}
