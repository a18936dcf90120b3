package io.quorate.protocol;

import java.time.Duration;
import java.util.List;

/// What a protocol asks its runtime to do. Effects are carried out in list order.
public sealed interface Effect {
  /// Sends a message, at most once. It may be lost.
  record Send(NodeId to, Message message) implements Effect {}

  /// Makes `write` durable, and only then carries out `then`. A crash may lose both, or only
  /// `then`. Writes become durable in the order of their numbers. The runtime answers with
  /// [Input.Persisted], once for one or several writes.
  record Persist(Write write, long number, List<Effect> then) implements Effect {
    public Persist {
      then = List.copyOf(then);
    }
  }

  record Emit(Event event) implements Effect {}

  /// Starts or restarts a timer. The runtime chooses a random delay in this range, both ends
  /// included: a protocol has no random source.
  record Arm(Timer timer, Duration atLeast, Duration atMost) implements Effect {}

  record Disarm(Timer timer) implements Effect {}
}
