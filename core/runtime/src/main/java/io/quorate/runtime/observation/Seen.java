package io.quorate.runtime.observation;

import java.time.Instant;

/// What a reader of [Observations] gets.
///
/// @deprecated use [io.quorate.runtime.event.EventDelivery]
@Deprecated
public sealed interface Seen {
  /// See [io.quorate.runtime.event.EventDelivery.Delivered].
  record Observed(long sequence, Instant at, Observation what) implements Seen {}

  /// See [io.quorate.runtime.event.EventDelivery.Missed].
  record Missed(long count) implements Seen {}
}
