package io.quorate.examples;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.FencedLock;
import io.quorate.client.LeaderLatch;
import java.time.Duration;
import java.util.function.LongConsumer;

/// Work that only one of several processes may do: all the time, or for a moment.
public final class Scheduler {
  private static final Duration TTL = Duration.ofSeconds(10);

  private Scheduler() {}

  /// Has jobs run while this process leads, until the latch is closed.
  static LeaderLatch lead(EtcdClient client, String host, LongConsumer start, Runnable stop) {
    LeaderLatch.Listener listener =
        new LeaderLatch.Listener() {
          @Override
          public void gained(long fencingToken) {
            start.accept(fencingToken);
          }

          @Override
          public void lost() {
            stop.run();
          }
        };
    return client.leaderLatch("scheduler", Bytes.utf8(host), TTL, listener);
  }

  /// Writes a report while no other process does.
  static void report(EtcdClient client, LongConsumer write) {
    FencedLock lock = client.javaLock("report", TTL);
    lock.lock();
    try {
      write.accept(lock.fencingToken());
    } finally {
      lock.unlock();
    }
  }
}
