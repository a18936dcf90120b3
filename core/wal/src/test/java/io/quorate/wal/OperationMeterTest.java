package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class OperationMeterTest {
  private final OperationMeter meter = new OperationMeter(Duration.ofNanos(10));
  private long now;
  private final LongSupplier clock = () -> now;

  private OperationMeter.Sample sampleAt(long time) {
    now = time;
    return meter.sample(clock);
  }

  @Test
  void an_operation_that_hangs_shows_and_quick_ones_do_not_count() {
    sampleAt(100);
    OperationMeter.Operation hung = meter.begin();
    meter.end(meter.begin(), 7);
    assertThat(sampleAt(300)).isEqualTo(new OperationMeter.Sample(200, 0, 0));
    assertThat(sampleAt(400)).isEqualTo(new OperationMeter.Sample(300, 0, 0));
    meter.end(hung, 1);
    assertThat(sampleAt(500)).isEqualTo(new OperationMeter.Sample(300, 1, 1));
    assertThat(sampleAt(600)).isEqualTo(new OperationMeter.Sample(0, 0, 0));
  }

  @Test
  void a_metered_disk_hides_no_method_of_its_disk_behind_a_default() {
    assertThat(MeteredDisk.class.getMethods())
        .noneMatch(method -> method.getDeclaringClass() == Disk.class);
  }
}
