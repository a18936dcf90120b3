package io.quorate.runtime.event;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Instant;
import org.apiguardian.api.API;

/// What a reader of [NodeEvents] receives.
@API(status = STABLE)
public sealed interface EventDelivery {
  /// One event.
  ///
  /// @param sequence counts the events of a node since its start, from 1
  /// @param at the node's wall clock when the event occurred
  record Delivered(long sequence, Instant at, NodeEvent event) implements EventDelivery {}

  /// This many events were overwritten before the reader read them. None of them describes the
  /// current state any more.
  record Missed(long count) implements EventDelivery {}
}
