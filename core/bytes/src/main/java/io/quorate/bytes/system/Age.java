package io.quorate.bytes.system;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;

/// The numbers with which a simulation or a test begins, as if its cluster had run for years. Many
/// are just below a limit of `int` or `double`, so that a short run crosses it. No server uses this
/// class; it is here because both the simulator and the tests of the core need it.
///
/// @param revision of an empty keyspace
/// @param index of the last entry before the log
/// @param term of that entry
/// @param id after which groups, leases and sessions are numbered
/// @param uptime the monotonic clock of a process, and the clock of a group
/// @param date the wall clock
public record Age(long revision, long index, long term, long id, Duration uptime, Instant date) {
  /// A new cluster, which is also the age of seed 0.
  public static final Age YOUNG = new Age(1, 0, 0, 0, Duration.ZERO, Instant.EPOCH);

  /// Seeds take these in turn for the revision, so that a few seeds have all. 0 stands for
  /// [#YOUNG]. Their number is a prime, because tests also choose engines and workloads in turn.
  private static final List<Long> MARKS =
      List.of(0L, 1L << 32, 1L << 53, 1L << 31, 0L, 3_000_000_000L, 7_000_000_000L);

  private static final List<Long> OLD_MARKS = MARKS.stream().filter(mark -> mark > 0).toList();

  private static final List<Duration> UPTIMES =
      List.of(Duration.ofMillis(1L << 31), Duration.ofMillis(1L << 32), Duration.ofNanos(1L << 53));

  /// In the years 2027, 2038 and 2106.
  private static final List<Long> EPOCH_SECONDS = List.of(1_800_000_000L, 1L << 31, 1L << 32);

  /// Two of seven seeds are young.
  public static Age of(long seed) {
    long mark = MARKS.get(Math.floorMod(seed, MARKS.size()));
    if (mark == 0) {
      return YOUNG;
    }
    SplittableRandom random = new SplittableRandom(seed).split();
    return new Age(
        mark - distance(8, random),
        pick(OLD_MARKS, random) - distance(8, random),
        pick(OLD_MARKS, random) - distance(2, random),
        pick(OLD_MARKS, random) - distance(2, random),
        pick(UPTIMES, random).minusMillis(random.nextInt(1, 4000)),
        Instant.ofEpochSecond(pick(EPOCH_SECONDS, random) - distance(3, random)));
  }

  /// From 1 to 2^`bits`. Short distances are as likely as long ones, because some runs do little.
  private static int distance(int bits, SplittableRandom random) {
    return 1 + random.nextInt(2 << random.nextInt(bits));
  }

  private static <T> T pick(List<T> all, SplittableRandom random) {
    return all.get(random.nextInt(all.size()));
  }

  public boolean isYoung() {
    return equals(YOUNG);
  }

  /// The number before that of the first keyspace's group, which is a multiple of 1,000.
  public long lastGroup() {
    return id - id % 1000 + 999;
  }
}
