package io.quorate.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteStatisticsTest {
  @Test
  void a_duration_belongs_to_the_first_bucket_that_is_not_shorter() {
    for (int bucket = 0; bucket < WriteStatistics.BUCKETS - 1; bucket++) {
      assertThat(WriteStatistics.bucket(WriteStatistics.boundNanos(bucket))).isEqualTo(bucket);
      assertThat(WriteStatistics.bucket(WriteStatistics.boundNanos(bucket) + 1))
          .isEqualTo(bucket + 1);
    }
  }

  @Test
  void every_duration_has_a_bucket() {
    assertThat(WriteStatistics.bucket(-1)).isZero();
    assertThat(WriteStatistics.bucket(0)).isZero();
    assertThat(WriteStatistics.bucket(Long.MAX_VALUE)).isEqualTo(WriteStatistics.BUCKETS - 1);
  }

  @Test
  void the_statistics_sum_all_writes() {
    WriteMeter meter = new WriteMeter();
    meter.wrote(10, 62_500);
    meter.wrote(20, 62_501);
    meter.wrote(30, Long.MAX_VALUE / 2);
    WriteStatistics writes = meter.read();
    assertThat(writes.batches()).isEqualTo(3);
    assertThat(writes.bytes()).isEqualTo(60);
    assertThat(writes.nanoTime()).isEqualTo(125_001 + Long.MAX_VALUE / 2);
    assertThat(
            IntStream.range(0, WriteStatistics.BUCKETS).filter(i -> writes.buckets().get(i) == 1))
        .containsExactly(0, 1, WriteStatistics.BUCKETS - 1);
  }
}
