package io.quorate.server.keyspace.lease;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The renewals that the last leader has sent when it left office. For the next takeover they
/// replace the answers of a quorum, however the members have changed: nobody else can have renewed
/// a lease between two consecutive takeovers.
final class LeaseHandover {
  private final LeaseReplica replica;
  private long takeover;
  private Map<Integer, LeaseNotice.Known> parts = Map.of();

  /// The last takeover that this member has given up before it took office.
  private long abandoned;

  LeaseHandover(LeaseReplica replica) {
    this.replica = replica;
  }

  /// Sends a part to all members, this one included.
  void send(LeaseNotice.Known part) {
    replica.tell(new LeaseNotice.Handover(part).encode());
    receive(part);
  }

  void receive(LeaseNotice.Known part) {
    discardBefore(part.takeover());
    if (part.takeover() == takeover) {
      parts = new TreeMap<>(parts);
      parts.put(part.part(), part);
      passOn(abandoned);
    }
  }

  /// The leader with this takeover has taken office.
  void discardBefore(long number) {
    if (number > takeover) {
      takeover = number;
      parts = Map.of();
    }
  }

  /// This member has renewed nothing in its takeover, so it hands over what it has received.
  void passOn(long number) {
    abandoned = number;
    for (LeaseNotice.Known each : renewalsBefore(number)) {
      send(
          new LeaseNotice.Known(
              number,
              false,
              each.time(),
              each.timeTakeover(),
              each.part(),
              each.parts(),
              each.renewals()));
    }
  }

  /// All renewals before this takeover; empty if some may be missing.
  List<LeaseNotice.Known> renewalsBefore(long number) {
    boolean isWhole = parts.values().stream().allMatch(part -> part.parts() == parts.size());
    return takeover == number - 1 && isWhole ? List.copyOf(parts.values()) : List.of();
  }
}
