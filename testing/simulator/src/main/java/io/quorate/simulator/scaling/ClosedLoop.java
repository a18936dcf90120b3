package io.quorate.simulator.scaling;

import io.quorate.runtime.Outcome;
import java.time.Duration;
import java.util.stream.LongStream;

/// Clients that send the next command to a group when the previous one is answered. They run beside
/// the leader, without network delay.
final class ClosedLoop {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  /// The time after which all members have applied the whole log.
  private static final Duration SETTLING = Duration.ofSeconds(1);

  private final ScalingCluster cluster;

  /// The number of submitted and of completed commands, by group.
  private final int[] asked;

  private final int[] done;
  private long open;
  private long failed;
  private boolean over;
  private LongStream.Builder latencies = LongStream.builder();

  ClosedLoop(ScalingCluster cluster) {
    this.cluster = cluster;
    this.asked = new int[cluster.groups()];
    this.done = new int[cluster.groups()];
  }

  /// @param outstanding commands per group
  void begin(int outstanding) {
    for (int group = 0; group < cluster.groups(); group++) {
      for (int client = 0; client < outstanding; client++) {
        ask(group);
      }
    }
  }

  private void ask(int group) {
    if (over) {
      return;
    }
    open++;
    long askedAt = cluster.now();
    cluster
        .leader(group)
        .orElseGet(() -> cluster.members(group).getFirst())
        .submit(
            CommandCounter.command(group, asked[group]++),
            outcome -> answered(group, askedAt, outcome));
  }

  private void answered(int group, long askedAt, Outcome<Integer> outcome) {
    open--;
    if (outcome instanceof Outcome.Done) {
      done[group]++;
      if (!over) {
        latencies.add(cluster.now() - askedAt);
      }
    } else {
      failed++;
    }
    ask(group);
  }

  /// Discards all latencies so far.
  void countFromNow() {
    latencies = LongStream.builder();
  }

  /// The latencies since then in nanoseconds, in ascending order.
  long[] latencies() {
    return latencies.build().sorted().toArray();
  }

  /// The number of failed commands.
  long failed() {
    return failed;
  }

  /// Stops the clients, waits for all answers, and checks that each member has applied every
  /// command of its group once.
  void end() {
    over = true;
    while (open > 0) {
      cluster.advance(CHECK_INTERVAL);
    }
    cluster.advance(SETTLING);
    for (int group = 0; group < asked.length; group++) {
      for (Member member : cluster.members(group)) {
        check(group, member);
      }
    }
  }

  /// A failed command may or may not have been applied.
  private void check(int group, Member member) {
    int applied = member.counter().count();
    if (applied < done[group] || applied > asked[group]) {
      throw new IllegalStateException(
          "node %s has applied %d commands of group %d, of which %d were submitted and %d completed"
              .formatted(member.host().id(), applied, group, asked[group], done[group]));
    }
  }
}
