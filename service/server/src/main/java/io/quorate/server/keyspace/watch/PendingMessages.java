package io.quorate.server.keyspace.watch;

import java.util.ArrayDeque;

/// The calls that have gathered messages during a run of a [WatchDispatcher]. Each sends them as
/// one batch, however many watchers it has.
///
/// A message is charged to its client only when it is sent. So all calls send as soon as they have
/// gathered [#BYTES_MAX] together, and otherwise at the end of the run.
///
/// Used only in the dispatcher's runs.
public final class PendingMessages {
  private static final int BYTES_MAX = 512 << 10;

  private final ArrayDeque<Runnable> senders = new ArrayDeque<>();
  private long bytes;

  PendingMessages() {}

  /// A call has begun a batch.
  ///
  /// @param sender sends the batch, and does not throw
  public void addBatch(Runnable sender) {
    senders.add(sender);
  }

  /// A call has added a message to its batch.
  public void addMessage(int length) {
    bytes += length;
    if (bytes >= BYTES_MAX) {
      sendAll();
    }
  }

  void sendAll() {
    bytes = 0;
    while (!senders.isEmpty()) {
      senders.remove().run();
    }
  }
}
