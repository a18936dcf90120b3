package io.quorate.testkit;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Raft timing for servers that share this machine with other busy processes.
///
/// On an idle machine the election timeout is etcd's default. If processes wait for processors, it
/// is longer in proportion, so that a leader is not replaced only because it could not run.
///
/// @param electionTimeout ten heartbeat intervals
public record ClusterTiming(Duration electionTimeout) {
  private static final Duration DEFAULT = Duration.ofSeconds(1);
  private static final int SLOWDOWN_MAX = 5;
  private static final int HEARTBEATS = 10;
  private static final long MEASURED_NANOS = Duration.ofMillis(50).toNanos();

  /// Measures how busy this machine is now, which takes 50 ms of processor time.
  public static ClusterTiming ofThisMachine() {
    double slowdown = Math.min(Math.max(slowdown(), 1), SLOWDOWN_MAX);
    return new ClusterTiming(Duration.ofMillis((long) (DEFAULT.toMillis() * slowdown)));
  }

  /// The elapsed time of a computation, divided by its processor time.
  private static double slowdown() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long begun = System.nanoTime();
    long cpuBegun = threads.getCurrentThreadCpuTime();
    long used = 0;
    while (used < MEASURED_NANOS) {
      used = threads.getCurrentThreadCpuTime() - cpuBegun;
    }
    return (double) (System.nanoTime() - begun) / used;
  }

  /// The flags that give a server this timing, and others.
  public List<String> flags(String... others) {
    List<String> flags = new ArrayList<>(List.of(others));
    flags.add("--heartbeat-interval=" + electionTimeout.dividedBy(HEARTBEATS).toMillis());
    flags.add("--election-timeout=" + electionTimeout.toMillis());
    return List.copyOf(flags);
  }
}
