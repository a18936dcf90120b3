package io.quorate.workloads;

import io.quorate.client.Environment;
import io.quorate.testkit.wire.Daemons;
import java.time.Duration;

/// Where the clients of workloads run: in this JVM with its threads and sockets, or in a
/// simulation.
public interface ClientProcess {
  ClientProcess SYSTEM =
      new ClientProcess() {
        @Override
        public Environment environment() {
          return Environment.system();
        }

        @Override
        public void startThread(Runnable work) {
          Daemons.start(work);
        }
      };

  Environment environment();

  /// Runs code that may block in the [#environment].
  void startThread(Runnable work);

  default void pause(long millis) throws InterruptedException {
    environment().sleep(Duration.ofMillis(millis).toNanos());
  }
}
