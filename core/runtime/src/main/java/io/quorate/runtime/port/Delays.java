package io.quorate.runtime.port;

import java.util.concurrent.atomic.LongAdder;

/// Counts what was late at a node, over all its groups. Thread-safe.
///
/// @param lateHeartbeats heartbeats of a leader that were overdue by more than their interval
/// @param slowReadIndexes requests for a read index that were repeated for lack of a response
/// @param failedReads reads that timed out while they waited for a read index or its entries
/// @param failedLogReads reads of old entries that found damage, so that a snapshot had to replace
///   them
public record Delays(
    LongAdder lateHeartbeats,
    LongAdder slowReadIndexes,
    LongAdder failedReads,
    LongAdder failedLogReads) {
  Delays() {
    this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
  }
}
