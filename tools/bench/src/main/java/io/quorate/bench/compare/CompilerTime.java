package io.quorate.bench.compare;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The processor time of the JIT compilers of another JVM, from Linux's `/proc`. It is zero on
/// other systems.
///
/// @param ticksByThread by thread, because the JVM ends idle compiler threads
record CompilerTime(Map<Path, Long> ticksByThread) {
  /// Linux's `USER_HZ`.
  private static final Duration TICK = Duration.ofMillis(10);

  /// Linux keeps 15 characters of a name such as `C2 CompilerThread0`.
  private static final String END_OF_NAME = " CompilerThre) ";

  /// The position of `utime` after the name. `stime` follows it.
  private static final int USER_TIME_FIELD = 11;

  static CompilerTime of(long pid) {
    Map<Path, Long> ticks = new HashMap<>();
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
      threads.forEach(thread -> ticks.put(thread, readTicks(thread)));
      return new CompilerTime(ticks);
    } catch (IOException _) {
      return new CompilerTime(Map.of());
    }
  }

  private static long readTicks(Path thread) {
    try {
      return parseTicks(Files.readString(thread.resolve("stat")));
    } catch (IOException _) {
      return 0; // the thread has ended
    }
  }

  /// Returns 0 for the `stat` page of a thread that is no compiler.
  static long parseTicks(String stat) {
    int name = stat.indexOf(END_OF_NAME);
    if (name < 0) {
      return 0;
    }
    String[] fields = stat.substring(name + END_OF_NAME.length()).split(" ", -1);
    return Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]);
  }

  /// A lower bound: threads that have ended meanwhile do not count.
  Duration since(CompilerTime earlier) {
    return TICK.multipliedBy(
        ticksByThread.entrySet().stream()
            .mapToLong(now -> now.getValue() - earlier.ticksByThread.getOrDefault(now.getKey(), 0L))
            .filter(ticks -> ticks > 0)
            .sum());
  }
}
