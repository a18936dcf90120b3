package io.quorate.simulator.commit;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.LinkState;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.simulator.event.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// Carries messages between the processes and the decision log.
final class CommitNetwork {
  /// A message in flight.
  ///
  /// @param step the sender's step, or nothing
  record Packet(Link link, String step, Object content) {}

  private final CommitSimulation simulation;
  private final NetworkConditions normal;
  private final Transport transport;
  private final Map<Link, LinkState> links = new HashMap<>();

  CommitNetwork(CommitSimulation simulation, SplittableRandom random) {
    this.simulation = simulation;
    CommitScenario scenario = simulation.scenario();
    int delayMicros = micros(scenario.messageDelay());
    this.normal = NetworkConditions.lossless(delayMicros, delayMicros, false);
    this.transport =
        new Transport(
            simulation.queue(),
            random,
            scenario.randomFaults().map(RandomFaults::network).orElse(normal));
  }

  static int micros(Duration delay) {
    return Math.toIntExact(delay.toNanos() / 1000);
  }

  /// Ends all random losses, duplicates and delays.
  void heal() {
    transport.setConditions(normal);
  }

  /// @param lost whether the message is lost in any case
  void send(NodeId from, NodeId to, boolean lost, String step, Object content, Runnable onArrival) {
    Packet packet = new Packet(new Link(from, to), step, content);
    long sent = simulation.queue().now();
    if (lost) {
      simulation.recorder().message(Kind.LOST, packet, sent);
      return;
    }
    transport.send(
        links.computeIfAbsent(packet.link(), _ -> new LinkState()),
        () -> {
          boolean arrives =
              simulation.isReachable(from) && simulation.isReachable(to) && simulation.isUp(to);
          simulation.recorder().message(arrives ? Kind.MESSAGE : Kind.LOST, packet, sent);
          if (arrives) {
            onArrival.run();
          }
        },
        () -> simulation.recorder().message(Kind.LOST, packet, sent));
  }
}
