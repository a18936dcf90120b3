package io.quorate.server.call.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditQueueTest {
  private final List<String> events = new ArrayList<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private boolean isDiskFull;
  private long now;
  private final AuditQueue queue =
      new AuditQueue(this::write, background::add, () -> now, 2L * AuditQueue.ENTRY_BYTES);

  private void write(AuditLine line) {
    if (isDiskFull) {
      throw new UncheckedIOException(new IOException("No space left on device"));
    }
    events.add(line.toString());
  }

  private void request(int number) {
    queue.add(
        Stream.of(new AuditLine().with("line", number)), 0, () -> events.add("response " + number));
  }

  @Test
  void a_response_follows_its_line() {
    request(1);
    request(2);
    queue.releaseIfStalled();
    background.remove().run();

    assertThat(events).containsExactly("{line=1}", "response 1", "{line=2}", "response 2");
    assertThat(background).isEmpty();
  }

  @Test
  void a_stalled_output_holds_neither_responses_nor_unlimited_memory() {
    request(1);
    now += AuditQueue.WAIT_MAX.toNanos();
    queue.releaseIfStalled();
    request(2);
    request(3);
    assertThat(events).containsExactly("response 1", "response 2", "response 3");

    events.clear();
    background.remove().run();
    queue.releaseIfStalled();
    request(4);
    assertThat(events).containsExactly("{lost=1}", "{line=1}", "{line=2}");
  }

  @Test
  void a_full_disk_fails_no_request_and_the_gap_is_reported() {
    isDiskFull = true;
    request(1);
    request(2);
    background.remove().run();
    isDiskFull = false;
    request(3);
    background.remove().run();

    assertThat(events)
        .containsExactly("response 1", "response 2", "{lost=2}", "{line=3}", "response 3");
    assertThat(queue.lost()).isEqualTo(2);
  }
}
