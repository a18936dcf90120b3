package io.quorate.server.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapMonitorTest {
  private final HeapMonitor watch = new HeapMonitor();
  private long now = 1_000_000;
  private long collecting;

  private boolean after(long millis, long collected, double full) {
    now += millis;
    collecting += collected;
    return watch.shouldStop(now, collecting, full);
  }

  @Test
  void a_server_with_a_full_heap_and_constant_garbage_collection_is_stopped() {
    assertThat(after(2000, 0, 0.95)).isFalse();
    assertThat(IntStream.range(0, 4).anyMatch(_ -> after(2000, 1900, 0.95))).isFalse();
    assertThat(after(2000, 1900, 0.95)).isTrue();
  }

  @Test
  void a_server_that_makes_progress_is_not_stopped() {
    assertThat(IntStream.range(0, 20).anyMatch(_ -> after(2000, 1000, 0.95))).isFalse();
    assertThat(IntStream.range(0, 20).anyMatch(_ -> after(2000, 1900, 0.5))).isFalse();
  }

  @Test
  void a_server_that_was_paused_is_not_stopped() {
    assertThat(after(2000, 10, 0.95)).isFalse();
    assertThat(after(60_000, 59_000, 0.95)).isFalse();
    assertThat(after(2000, 10, 0.95)).isFalse();
  }
}
