package io.quorate.wal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.snapshot.CopyRateLimit.Copy;
import io.quorate.wal.snapshot.CopyRateLimit.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

class CopyRateLimitTest {
  private static final long MIB = 1 << 20;
  private static final long PAGE = 4 << 10;
  private static final long MILLISECOND = 1_000_000;
  private static final int SECONDS = 10;

  private long now;
  private final CopyRateLimit disk = new CopyRateLimit(128 * MIB, () -> now, nanos -> now += nanos);

  /// Copies as fast as it may.
  private final class Copier {
    final Copy copy;
    final long unitBytes;
    long continuesAt = now;
    long copiedBytes;

    Copier(Kind kind, long mibPerSecond, long unitBytes) {
      this.copy = disk.begin(kind, mibPerSecond * MIB);
      this.unitBytes = unitBytes;
    }

    long mibPerSecond() {
      return copiedBytes / MIB / SECONDS;
    }
  }

  private void run(Copier... copiers) {
    long beganAt = now;
    var queue = new PriorityQueue<Copier>(Comparator.comparingLong(each -> each.continuesAt));
    queue.addAll(List.of(copiers));
    while (now - beganAt < SECONDS * 1000 * MILLISECOND) {
      Copier next = queue.remove();
      now = Math.max(now, next.continuesAt);
      next.copiedBytes += next.unitBytes;
      next.continuesAt = next.copy.charge(next.unitBytes, beganAt, now);
      queue.add(next);
    }
  }

  @Test
  void a_copy_keeps_the_rate_of_the_disk_while_the_clock_wraps() {
    long origin = Long.MAX_VALUE - 500 * MILLISECOND;
    Copy copy =
        new CopyRateLimit(8 * MIB, () -> origin + now, nanos -> now += nanos)
            .begin(Kind.FETCH, 16 * MIB);
    for (int i = 0; i < 8 * SECONDS; i++) {
      copy.await(MIB);
    }
    assertThat(now / MILLISECOND).isBetween(9900L, 10_000L);
  }

  @Test
  void a_copy_alone_has_its_own_rate() {
    for (long rate : List.of(8L, 128L)) {
      Copier fetch = new Copier(Kind.FETCH, rate, MIB);
      run(fetch);
      assertThat(fetch.mibPerSecond()).isEqualTo(rate);
    }
  }

  @Test
  void copies_share_the_disk_equally_whatever_the_size_of_their_pages() {
    Copier fetch = new Copier(Kind.FETCH, 128, MIB);
    Copier cleaner = new Copier(Kind.MAINTENANCE, 128, PAGE);
    run(fetch, cleaner);
    assertThat(fetch.mibPerSecond()).isBetween(62L, 66L);
    assertThat(cleaner.mibPerSecond()).isBetween(62L, 66L);
  }

  @Test
  void a_copy_that_commands_wait_for_keeps_its_rate_and_the_others_get_the_rest() {
    for (Kind kind : List.of(Kind.SNAPSHOT, Kind.CHECKPOINT, Kind.REPAIR)) {
      Copier awaited = new Copier(kind, 64, PAGE);
      Copier fetch = new Copier(Kind.FETCH, 128, MIB);
      Copier cleaner = new Copier(Kind.MAINTENANCE, 64, PAGE);
      run(awaited, fetch, cleaner);
      assertThat(awaited.mibPerSecond()).isEqualTo(64);
      assertThat(fetch.mibPerSecond() + cleaner.mibPerSecond()).isBetween(62L, 66L);
    }
  }

  @Test
  void checkpoints_beyond_the_rate_of_the_disk_starve_no_other_copy() {
    Copier cleaner = new Copier(Kind.MAINTENANCE, 64, PAGE);
    run(new Copier(Kind.CHECKPOINT, 512, MIB), cleaner);
    assertThat(cleaner.mibPerSecond()).isBetween(15L, 20L);
  }

  @Test
  void a_checkpoint_does_not_rest_while_a_command_waits_for_it() {
    assertThat(restMillisAfter(Kind.BLOCKING_CHECKPOINT, 5)).isZero();
  }

  @Test
  void a_slow_scrub_keeps_its_rate_with_few_sleeps() {
    Copy scrub = disk.begin(Kind.MAINTENANCE, 2 * MIB);
    int sleeps = 0;
    for (long bytes = 0; bytes < 2 * MIB; bytes += PAGE) {
      long before = now;
      scrub.await(PAGE);
      sleeps += now > before ? 1 : 0;
    }

    assertThat(now).isEqualTo(1000 * MILLISECOND);
    assertThat(sleeps).isEqualTo(10);
  }

  @Test
  void a_background_thread_rests_three_times_as_long_as_it_works() {
    assertThat(restMillisAfter(Kind.MAINTENANCE, 5)).isEqualTo(15);
  }

  @Test
  void a_background_thread_does_not_rest_for_a_stall_of_the_disk() {
    assertThat(restMillisAfter(Kind.MAINTENANCE, 200)).isEqualTo(30);
  }

  @Test
  void a_snapshot_is_written_without_rests() {
    assertThat(restMillisAfter(Kind.SNAPSHOT, 5)).isZero();
  }

  private long restMillisAfter(Kind kind, long workMillis) {
    Copy copy = disk.begin(kind, Long.MAX_VALUE);
    now += workMillis * MILLISECOND;
    copy.await(1);
    return now / MILLISECOND - workMillis;
  }
}
