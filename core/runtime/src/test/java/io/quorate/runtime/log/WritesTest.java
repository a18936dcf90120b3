package io.quorate.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.InvariantViolation;
import io.quorate.bytes.Parcel;
import io.quorate.wal.LogRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WritesTest {
  private static final int RUNS = 100_000;

  private final List<List<LogRecord>> written = new ArrayList<>();

  private final Writes writes =
      new Writes(
          (ticket, records) -> {
            assertThat(ticket).isEqualTo(written.size() + 1);
            written.add(records);
          },
          RUNS);

  /// The log has room for so many writes, and a node that finds it full stops. A follower can be
  /// sent a hundred thousand small entries before its leader waits for an answer.
  @Test
  void a_stalled_disk_bounds_the_number_of_writes_without_losing_any() {
    List<Integer> done = new ArrayList<>();
    for (int run = 0; run < RUNS; run++) {
      int each = run;
      writes.add(new LogRecord(1, 1, new Parcel(Bytes.EMPTY)));
      writes.whenDurable(() -> done.add(each));
      writes.submit(run);
    }
    assertThat(written).hasSize(Writes.UNDER_WAY_MAX);
    assertThat(done).isEmpty();
    assertThat(writes.isOverloaded()).isFalse();
    assertThat(writes.hasTooMuch()).isTrue();
    writes.durable(written.size());
    writes.complete();
    assertThat(done).hasSize(Writes.UNDER_WAY_MAX);
    writes.submit(RUNS);
    assertThat(written.getLast()).hasSize(RUNS - Writes.UNDER_WAY_MAX);
    writes.durable(written.size());
    writes.complete();
    assertThat(done).hasSize(RUNS).isSorted();
    assertThat(writes.hasTooMuch()).isFalse();
  }

  /// A disk can stall for hours, while peers repeat their requests.
  @Test
  void pending_writes_are_bounded() {
    writes.add(new LogRecord(1, 1, new Parcel(Bytes.EMPTY)));
    int waiting = 0;
    for (; waiting < 1_000_000 && !writes.isOverloaded(); waiting++) {
      writes.whenDurable(() -> {});
      writes.submit(waiting);
    }
    assertThat(waiting).isBetween(RUNS, 999_999);
    writes.durable(1);
    writes.complete();
    assertThat(writes.isOverloaded()).isFalse();
  }

  @Test
  void a_log_must_not_report_what_it_did_not_get() {
    writes.add(new LogRecord(1, 1, new Parcel(Bytes.EMPTY)));
    writes.submit(0);
    writes.durable(2);
    assertThatThrownBy(writes::complete).isInstanceOf(InvariantViolation.class);
  }
}
