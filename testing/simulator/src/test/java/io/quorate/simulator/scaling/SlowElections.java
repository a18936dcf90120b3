package io.quorate.simulator.scaling;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.Rule;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/// Three slow nodes start with many groups, and then one of them fails. Both times, the elections
/// may take time only in proportion to their work, and most groups may have only one leader.
public final class SlowElections {
  private static final Rule COME_TO_REST = new Rule("ElectionsComeToRest");

  /// An election without a rival makes each node send or receive about 20 messages.
  private static final int MESSAGES_PER_GROUP_MAX = 100;

  private static final Duration TIMEOUTS = Duration.ofSeconds(5);

  private SlowElections() {}

  /// @param messageMicros the processor time for sending or receiving a message
  /// @throws io.quorate.simulator.world.Violation if the elections take too long or repeat
  public static void run(EngineName engine, long seed, int groups, int messageMicros) {
    SlowCluster cluster =
        new SlowCluster(engine, seed, messageMicros, messageMicros, messageMicros);
    List<Integer> all = cluster.found(groups, 1, 2, 3);
    Duration limit = TIMEOUTS.plusNanos(1000L * messageMicros * MESSAGES_PER_GROUP_MAX * groups);
    cluster.connect();
    awaitRest(cluster, all, limit, "the start");
    cluster.advance(TIMEOUTS);
    cluster.kill(1 + new SplittableRandom(seed).nextInt(3));
    awaitRest(cluster, all, limit, "the failure");
  }

  private static void awaitRest(
      SlowCluster cluster, List<Integer> groups, Duration limit, String event) {
    long before = cluster.leadersElected();
    boolean serve = cluster.awaitLeaders(groups, limit).isPresent();
    long elected = cluster.leadersElected() - before;
    COME_TO_REST.require(
        serve && elected < 2L * groups.size(),
        "%d groups have elected %d leaders after %s, and %s within %s",
        groups.size(),
        elected,
        event,
        serve ? "serve" : "do not all serve",
        limit);
  }
}
