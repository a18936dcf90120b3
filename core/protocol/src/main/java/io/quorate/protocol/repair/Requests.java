package io.quorate.protocol.repair;

import io.quorate.protocol.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Numbers the requests of a search, tells what an answer still counts for, and how long to wait
/// for one. The network may always be slower than a replica asks, so an answer to any request with
/// the present question counts.
final class Requests {
  /// The longest time for an answer, as a multiple of the shortest.
  private static final int TIMEOUTS_MAX = 16;

  private final long timeoutNanos;
  private long last;
  private long firstOfState;
  private long firstOfQuestion;
  private long firstSinceLack;

  /// When the requests without an answer were sent, and how long each member took for its last one.
  private final Map<Long, Long> sentAt = new TreeMap<>();

  private final Map<NodeId, Long> answerNanos = new TreeMap<>();

  Requests(long origin, long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
    this.last = origin;
    this.firstSinceLack = origin + 1;
  }

  long next(long now) {
    sentAt.values().removeIf(since -> now - since > TIMEOUTS_MAX * timeoutNanos);
    sentAt.put(++last, now);
    return last;
  }

  long timeoutNanos(NodeId member) {
    return Math.clamp(
        2 * answerNanos.getOrDefault(member, 0L), timeoutNanos, TIMEOUTS_MAX * timeoutNanos);
  }

  void answered(NodeId member, long number, long now) {
    Optional.ofNullable(sentAt.remove(number)).ifPresent(at -> answerNanos.put(member, now - at));
  }

  /// The member may have stopped.
  void notAnswered(NodeId member) {
    answerNanos.remove(member);
  }

  void stateReplaced() {
    firstOfState = last + 1;
    askAnew();
  }

  /// From now on, answers to the requests so far are [late][#isLate].
  void askAnew() {
    firstOfQuestion = last + 1;
  }

  void saidLacking() {
    firstSinceLack = last + 1;
  }

  boolean isOfState(long number) {
    return number - firstOfState >= 0 && number - last <= 0;
  }

  /// Whether its answer can repair something, but says nothing about what is lost.
  boolean isLate(long number) {
    return number - firstOfQuestion < 0;
  }

  boolean precedesLack(long number) {
    return number - firstSinceLack < 0;
  }
}
