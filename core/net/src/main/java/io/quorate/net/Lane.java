package io.quorate.net;

/// Where a frame waits while the connection to its peer is slow. Frames of one lane stay in order.
public enum Lane {
  /// Overtakes all others, whatever the peer's queue holds. Only for what is small and seldom.
  URGENT,

  /// Overtakes [#LONG] and takes turns with it, so it waits for one long frame at most.
  SHORT,

  /// For everything that may be long, or has to stay in order.
  LONG,

  /// Overtaken by all others. Takes turns with them, so that none of them waits for more than one
  /// of its frames. For what is long and can be late, such as snapshots: there may be one of each
  /// group.
  BULK
}
