package io.quorate.simulator.timing;

import io.quorate.protocol.EngineName;
import java.time.Duration;
import java.util.Locale;

/// Repeated failures of the leader, or of the network around it, while clients send requests.
///
/// @param nodes from 3 to 9
/// @param oneWay the mean delay of a message; each takes half to one and a half times as long
/// @param every the mean time from the end of a failure to the next one, exponentially distributed
/// @param lasting the duration of a failure
/// @param length the duration of the measurement
/// @param seed of everything random
public record FaultLoad(
    EngineName engine,
    int nodes,
    Duration oneWay,
    Failure failure,
    Duration every,
    Duration lasting,
    Duration length,
    long seed) {

  /// How a leader or the network fails.
  public enum Failure {
    /// The leader's process is killed, which closes its connections.
    CRASH,
    /// Messages to and from the leader are lost, and no connection closes.
    SILENCE,
    /// Messages to the leader are lost; the others hear it.
    DEAFNESS,
    /// Messages from the leader are lost; it hears the others.
    MUTENESS,
    /// All nodes can reach one node that is not the leader, and no other.
    BRIDGE,
    /// The leader and one other node cannot reach each other; both can reach all others.
    GAP;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public FaultLoad {
    if (nodes < 3 || nodes > 9) {
      throw new IllegalArgumentException("nodes must be from 3 to 9, not " + nodes);
    }
    if (failure == Failure.BRIDGE && nodes < 5) {
      throw new IllegalArgumentException(
          "with %d nodes, the leader and the bridge are a majority".formatted(nodes));
    }
    requirePositive("the delay of a message", oneWay);
    requirePositive("the time between failures", every);
    requirePositive("the time that a failure lasts", lasting);
    requirePositive("the time for each timeout", length);
  }

  private static void requirePositive(String what, Duration time) {
    if (!time.isPositive() || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "%s must be more than 0 and a day at most, not %s".formatted(what, time));
    }
  }
}
