package io.quorate.runtime.observation;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Instant;
import org.apiguardian.api.API;

/// What a reader of [Observations] gets.
///
/// @deprecated use [io.quorate.runtime.event.EventDelivery]
@API(status = DEPRECATED)
@Deprecated
public sealed interface Seen {
  /// See [io.quorate.runtime.event.EventDelivery.Delivered].
  record Observed(long sequence, Instant at, Observation what) implements Seen {}

  /// See [io.quorate.runtime.event.EventDelivery.Missed].
  record Missed(long count) implements Seen {}
}
