package io.quorate.protocol.raft;

import io.quorate.protocol.Engine;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;

/// When a leader has sent its heartbeats. Each heartbeat is a round. An answer proves something
/// about the moment in which its round was sent, and about no later one.
///
/// Rounds before the last one that a quorum has answered are dropped, so there are few.
final class HeartbeatRounds {
  private record Sent(long round, long at) {}

  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private long last;
  private Optional<Engine.Round> answered = Optional.empty();

  /// Begins a round and returns its number.
  long begin(long now) {
    sent.add(new Sent(++last, now));
    return last;
  }

  long last() {
    return last;
  }

  /// When this round was sent. Empty if the round was dropped.
  OptionalLong sentAt(long round) {
    for (Sent each : sent) {
      if (each.round == round) {
        return OptionalLong.of(each.at);
      }
    }
    return OptionalLong.empty();
  }

  /// A quorum has answered this round, or a later one.
  void reached(long round, long now) {
    while (!sent.isEmpty() && sent.peek().round < round) {
      sent.remove();
    }
    boolean isNews = answered.isEmpty() || answered.get().number() < round;
    if (isNews && !sent.isEmpty() && sent.peek().round == round) {
      answered = Optional.of(new Engine.Round(round, sent.peek().at, now));
    }
  }

  Optional<Engine.Round> answered() {
    return answered;
  }
}
