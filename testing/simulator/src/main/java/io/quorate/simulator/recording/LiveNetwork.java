package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.scenario.Packet;
import io.quorate.protocol.scenario.Step;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The links of a live cluster, and the messages on them. All messages take the same time, so each
/// link keeps their order. A message is lost if its link is cut when it reaches the middle.
final class LiveNetwork {
  static final long LATENCY_MILLIS = 100;

  private static final Set<String> ELECTION_MESSAGES =
      Set.of(
          "RequestPreVote", "RequestVote", "PreVoteRequest", "Prepare", "Nomination", "NewEpoch");

  /// What a message is for. It decides only how the message is drawn.
  enum Purpose {
    HEARTBEAT,
    ELECTION,
    LOG
  }

  /// Both directions between two servers.
  record Link(NodeId low, NodeId high) {
    static Link between(NodeId one, NodeId other) {
      return one.compareTo(other) < 0 ? new Link(one, other) : new Link(other, one);
    }
  }

  /// A message under way.
  ///
  /// @param sentAt in milliseconds
  /// @param purpose for an answer, that of the message that it answers
  record Flight(Packet packet, long sentAt, Purpose purpose, boolean isAnswer) {
    boolean isLocal() {
      return packet.from().equals(packet.to());
    }

    long arrivesAt() {
      return isLocal() ? sentAt : sentAt + LATENCY_MILLIS;
    }
  }

  private final List<Flight> flights = new ArrayList<>();
  private final Set<Link> cuts = new LinkedHashSet<>();

  /// Oldest first.
  List<Flight> flights() {
    return List.copyOf(flights);
  }

  List<Link> cuts() {
    return List.copyOf(cuts);
  }

  /// Returns whether the link was intact.
  boolean cut(Link link) {
    return cuts.add(link);
  }

  /// Returns whether the link was cut.
  boolean heal(Link link) {
    return cuts.remove(link);
  }

  /// When the message is lost or arrives, unless a link changes before.
  long endOf(Flight flight, long now) {
    return isLost(flight, now) ? middleOf(flight) : flight.arrivesAt();
  }

  boolean isLost(Flight flight, long now) {
    return now <= middleOf(flight)
        && cuts.contains(Link.between(flight.packet.from(), flight.packet.to()));
  }

  private static long middleOf(Flight flight) {
    return flight.sentAt + LATENCY_MILLIS / 2;
  }

  /// The words of a scenario that choose this message.
  String choice(Flight flight) {
    NodeId from = flight.packet.from();
    NodeId to = flight.packet.to();
    List<Flight> onLink =
        flights.stream()
            .filter(each -> each.packet.from().equals(from) && each.packet.to().equals(to))
            .toList();
    return from + " -> " + to + (onLink.size() == 1 ? "" : " " + (onLink.indexOf(flight) + 1));
  }

  /// Removes the message that the step has taken, and adds those that it has sent.
  void follow(Step step, long now) {
    Optional<Flight> taken =
        step.packet()
            .flatMap(packet ->
                flights.stream()
                    .filter(each -> each.packet.number() == packet.number())
                    .findFirst());
    taken.ifPresent(flights::remove);
    for (Packet packet : step.sent()) {
      Optional<Flight> question =
          taken.filter(each -> !each.isAnswer && each.packet.from().equals(packet.to()));
      Purpose purpose = question.map(Flight::purpose).orElseGet(() -> purposeOf(packet));
      flights.add(new Flight(packet, now, purpose, question.isPresent()));
    }
  }

  private static Purpose purposeOf(Packet packet) {
    if (packet.kind().equals("Heartbeat")) {
      return Purpose.HEARTBEAT;
    }
    return ELECTION_MESSAGES.contains(packet.kind()) ? Purpose.ELECTION : Purpose.LOG;
  }
}
