package io.quorate.verify;

import io.quorate.testkit.PeerNetwork;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.wire.LinkConditions;
import java.time.Duration;
import java.util.List;

/// Networks between the nodes that fail. Clients reach all nodes all the time.
final class NetworkFaults {
  private static final Duration DELAY_MIN = Duration.ofMillis(10);
  private static final Duration DELAY_MAX = Duration.ofMillis(150);
  private static final double DUPLICATION = 0.05;
  private static final double LOSS = 0.02;

  private NetworkFaults() {}

  /// One node is cut off from the others.
  static Fault.Happening partition(FaultTarget target) {
    ServerProcess node = target.anyNode();
    PeerNetwork network = target.cluster().network();
    network.isolate(node);
    return new Fault.Happening("%s is cut off".formatted(node.name()), network::heal);
  }

  /// Two nodes do not reach each other, but both reach the third.
  static Fault.Happening bridge(FaultTarget target) {
    ServerProcess node = target.anyNode();
    List<ServerProcess> others = target.cluster().others(node);
    ServerProcess other = others.get(target.random().nextInt(others.size()));
    PeerNetwork network = target.cluster().network();
    network.cut(node, other);
    return new Fault.Happening(
        "%s and %s do not reach each other".formatted(node.name(), other.name()), network::heal);
  }

  /// One node still receives, but nobody hears it, or the other way round.
  static Fault.Happening oneWay(FaultTarget target) {
    ServerProcess node = target.anyNode();
    PeerNetwork network = target.cluster().network();
    boolean isMute = target.random().nextBoolean();
    if (isMute) {
      network.cutOutgoing(node);
    } else {
      network.cutIncoming(node);
    }
    return new Fault.Happening(
        (isMute ? "nobody hears %s" : "%s hears nobody").formatted(node.name()), network::heal);
  }

  /// Messages between the nodes take long, arrive twice or in another order, and some are lost.
  static Fault.Happening slow(FaultTarget target) {
    PeerNetwork network = target.cluster().network();
    network.setConditions(
        LinkConditions.RELIABLE
            .withDelay(DELAY_MIN, DELAY_MAX)
            .withDuplication(DUPLICATION)
            .withLoss(LOSS)
            .withoutOrder());
    return new Fault.Happening("the network is slow and lossy", network::heal);
  }
}
