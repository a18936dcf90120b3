package io.quorate.wal;

import java.util.List;

/// Receives the results of the records submitted to a [LogWriter], on the writer's thread. It must
/// return quickly, because the writer waits for it.
public interface DurabilityListener {
  /// Where the next records are, in the order of their submission. [#durable] follows.
  default void located(List<RecordLocation> locations) {}

  /// All records submitted with tickets up to this one are durable.
  void durable(long highestTicket);

  /// The disk has failed. It is unknown whether records after the last `durable` call are durable.
  /// No further call follows.
  void failed(Throwable cause);
}
