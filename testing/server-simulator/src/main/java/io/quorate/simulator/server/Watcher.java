package io.quorate.simulator.server;

import io.quorate.client.WatchEvent;
import io.quorate.simulator.world.Rule;
import java.util.List;
import java.util.Optional;

/// Watches all keys of a keyspace, now through one server and now through another. It always
/// continues after the last revision that it has received, and misses nothing.
///
/// A watch of a dropped keyspace gets an error. It never continues in the next keyspace with the
/// same name.
abstract class Watcher extends KeyspaceClient {
  static final Rule ALL_CHANGES = new Rule("WatchersSeeAllChanges");
  private static final Rule SAME_KEYSPACE = new Rule("WatchesStayInTheirKeyspace");
  private static final long FIRST_REVISION = 1;
  private static final int RETRY_MILLIS_MAX = 300;

  private final String keyspace;

  /// The group of the keyspace; 0 before the first answer and after an error.
  private long group;

  private long last = FIRST_REVISION;
  private Optional<Connection> connection = Optional.empty();

  Watcher(ServerWorld world, long pauseMillisMax, String keyspace) {
    super(world, pauseMillisMax);
    this.keyspace = keyspace;
  }

  /// Receives each change once, in order.
  ///
  /// @param from the group of the keyspace
  abstract void received(long from, WatchEvent event);

  @Override
  final void act() {
    connect();
    scheduleNext();
  }

  /// Continues at another server.
  final void connect() {
    connection.ifPresent(Connection::cancel);
    connection = world.anyServer().map(Connection::new);
  }

  /// The group of its keyspace; 0 if it knows of none.
  final long group() {
    return group;
  }

  /// The revision of the last event.
  final long last() {
    return last;
  }

  private final class Connection {
    private final SimulatedServer server;
    private Runnable watch = () -> {};
    private boolean over;

    Connection(SimulatedServer server) {
      this.server = server;
      server.execute(() -> {
        if (!over) {
          watch =
              server
                  .services()
                  .watch(
                      keyspace,
                      group,
                      last + 1,
                      serving -> world.reportViolation(() -> served(serving)),
                      events -> world.reportViolation(() -> received(events)),
                      this::ended);
        }
      });
    }

    void cancel() {
      over = true;
      server.execute(() -> watch.run());
    }

    private void served(long serving) {
      if (!over) {
        SAME_KEYSPACE.require(
            group == 0 || group == serving, "a watch of group %d continues in %d", group, serving);
        group = serving;
      }
    }

    private void received(List<WatchEvent> events) {
      if (over || events.isEmpty()) {
        return;
      }
      requireNext(events.getFirst().revision() > last, events.getFirst());
      for (WatchEvent event : events) {
        requireNext(event.revision() == last || event.revision() == last + 1, event);
        last = event.revision();
        Watcher.this.received(group, event);
      }
      world.count("watched");
    }

    private void requireNext(boolean isNext, WatchEvent event) {
      ALL_CHANGES.require(
          isNext, "events of revision %d after those of revision %d", event.revision(), last);
    }

    private void ended(String code) {
      if (over) {
        return;
      }
      over = true;
      world.count("watches: " + code);
      if (code.equals("NOT_FOUND")) {
        group = 0;
        last = FIRST_REVISION;
      } else {
        world.after(
            RETRY_MILLIS_MAX,
            () -> {
              if (connection.filter(this::equals).isPresent()) {
                connect();
              }
            });
      }
    }
  }
}
