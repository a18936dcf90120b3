package io.quorate.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cluster.Quota;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackpressureTest {
  private final StoreMemory memory = new StoreMemory(new Quota(1000));
  private final List<String> passed = new ArrayList<>();
  private long now;
  private final Backpressure backpressure = new Backpressure(memory::awaitsSnapshot, () -> now);

  private void write(String name, long growth) {
    backpressure.pass(growth, () -> passed.add(name));
  }

  private void change(long bytes) {
    memory.add(bytes);
    memory.addChanged(bytes);
  }

  @Test
  void a_write_waits_until_a_snapshot_has_freed_the_changed_keys() {
    change(1000);
    write("put", 10);
    write("deletion", 0);
    backpressure.release();
    assertThat(passed).containsExactly("deletion");
    change(-1000);
    backpressure.release();
    assertThat(passed).containsExactly("deletion", "put");
  }

  @Test
  void a_write_does_not_wait_if_no_snapshot_would_make_room() {
    memory.add(1000);
    change(500);
    write("put", 10);
    assertThat(passed).containsExactly("put");
  }

  @Test
  void waiting_ends_after_five_seconds_or_with_the_keyspace() {
    change(1000);
    write("old", 10);
    now += Duration.ofSeconds(5).toNanos();
    write("young", 10);
    backpressure.release();
    assertThat(passed).containsExactly("old");
    backpressure.end();
    write("late", 10);
    assertThat(passed).containsExactly("old", "young", "late");
  }
}
