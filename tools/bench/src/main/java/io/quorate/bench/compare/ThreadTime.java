package io.quorate.bench.compare;

import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// The processor time of some threads of other processes, from Linux's `/proc`. Other systems have
/// no such threads.
///
/// @param ticksByThread by thread, because the JVM ends idle compiler threads
record ThreadTime(Map<Path, Long> ticksByThread) {
  /// Linux's `USER_HZ`.
  private static final Duration TICK = Duration.ofMillis(10);

  /// The position of `utime` after the name. `stime` follows it.
  private static final int USER_TIME_FIELD = 11;

  enum Kind {
    /// The JIT compilers. Linux keeps 15 characters of a name such as `C2 CompilerThread0`.
    COMPILER(" CompilerThre) "),

    /// The thread of a Quorate server that owns all of its replicas.
    NODE(" (node) ");

    private final String endOfName;

    Kind(String endOfName) {
      this.endOfName = endOfName;
    }
  }

  static ThreadTime of(Kind kind, List<ServerProcess> servers) {
    Map<Path, Long> ticks = new HashMap<>();
    for (ServerProcess server : servers) {
      try (DirectoryStream<Path> threads =
          Files.newDirectoryStream(Path.of("/proc", Long.toString(server.pid()), "task"))) {
        threads.forEach(
            thread -> readTicks(kind, thread).ifPresent(count -> ticks.put(thread, count)));
      } catch (IOException _) {
        return new ThreadTime(Map.of());
      }
    }
    return new ThreadTime(ticks);
  }

  private static OptionalLong readTicks(Kind kind, Path thread) {
    try {
      return parseTicks(kind, Files.readString(thread.resolve("stat")));
    } catch (IOException _) {
      return OptionalLong.empty(); // the thread has ended
    }
  }

  /// Empty for the `stat` page of a thread of another kind.
  static OptionalLong parseTicks(Kind kind, String stat) {
    int name = stat.indexOf(kind.endOfName);
    if (name < 0) {
      return OptionalLong.empty();
    }
    String[] fields = stat.substring(name + kind.endOfName.length()).split(" ", -1);
    return OptionalLong.of(
        Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]));
  }

  /// A lower bound: threads that have ended meanwhile do not count.
  Duration since(ThreadTime earlier) {
    return TICK.multipliedBy(
        ticksByThread.entrySet().stream()
            .mapToLong(now -> now.getValue() - earlier.ticksByThread.getOrDefault(now.getKey(), 0L))
            .filter(ticks -> ticks > 0)
            .sum());
  }

  /// Adds the microseconds per request to a sample, unless the servers have no such thread.
  void putCostSince(ThreadTime earlier, long requests, Metric metric, Map<Metric, Double> sample) {
    if (!ticksByThread.isEmpty()) {
      sample.put(metric, since(earlier).toNanos() / 1e3 / requests);
    }
  }
}
