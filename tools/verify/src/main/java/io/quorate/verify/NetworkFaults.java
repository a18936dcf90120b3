package io.quorate.verify;

import io.quorate.testkit.PeerNetwork;
import io.quorate.testkit.wire.LinkConditions;
import io.quorate.workloads.Happening;
import java.time.Duration;

/// Networks between the nodes that fail. Clients reach all nodes all the time.
final class NetworkFaults {
  private static final Duration DELAY_MIN = Duration.ofMillis(10);
  private static final Duration DELAY_MAX = Duration.ofMillis(150);
  private static final double DUPLICATION = 0.05;
  private static final double LOSS = 0.02;

  private NetworkFaults() {}

  /// Messages between the nodes take long, arrive twice or in another order, and some are lost.
  static Happening slow(FaultTarget target) {
    PeerNetwork network = target.cluster().network();
    network.setConditions(
        LinkConditions.RELIABLE
            .withDelay(DELAY_MIN, DELAY_MAX)
            .withDuplication(DUPLICATION)
            .withLoss(LOSS)
            .withoutOrder());
    return new Happening("the network is slow and lossy", network::heal);
  }
}
