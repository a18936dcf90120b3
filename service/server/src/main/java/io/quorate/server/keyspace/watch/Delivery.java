package io.quorate.server.keyspace.watch;

import io.quorate.server.base.rpc.ShortTask;

/// Delivers changes to the watchers of a keyspace.
public record Delivery(WatchDispatcher<?> dispatcher) implements ShortTask {
  @Override
  public boolean isShort() {
    return dispatcher.isShort();
  }

  @Override
  public void run() {
    dispatcher.run();
  }
}
