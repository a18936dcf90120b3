package io.quorate.simulator.server;

import io.quorate.client.WatchEvent;
import java.util.ArrayList;
import java.util.List;

/// Watches the default keyspace, and remembers all changes. From them it learns when leases end.
final class WatchClient extends Watcher {
  private final LeasePromises promises;
  private final List<WatchEvent> events = new ArrayList<>();

  WatchClient(ServerWorld world, LeasePromises promises) {
    super(world, 1500, "default");
    this.promises = promises;
  }

  @Override
  void received(long from, WatchEvent event) {
    events.add(event);
    String key = event.key().toUtf8();
    if (event instanceof WatchEvent.Delete && key.startsWith("lease-")) {
      promises.ended(key, world.world().time());
    }
  }

  /// All events so far.
  List<WatchEvent> events() {
    return events;
  }
}
