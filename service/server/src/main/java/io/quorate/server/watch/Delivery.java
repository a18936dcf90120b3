package io.quorate.server.watch;

/// Delivers changes to the watchers of a keyspace.
public record Delivery(WatchDispatcher<?> dispatcher) implements Runnable {
  /// Whether it takes less time than to hand it to another thread. To be asked just before it runs.
  public boolean isShort() {
    return dispatcher.isShort();
  }

  @Override
  public void run() {
    dispatcher.run();
  }
}
