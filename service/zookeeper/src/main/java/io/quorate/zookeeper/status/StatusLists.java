package io.quorate.zookeeper.status;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.ControlCharacters;
import io.quorate.kv.Lease;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Tree;
import io.quorate.transaction.Scheduler;
import io.quorate.zookeeper.session.ClientConnection;
import io.quorate.zookeeper.watch.Watches;
import io.quorate.zookeeper.wire.TreeSession;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Writes one of the answers to four-letter words that list sessions, ephemeral znodes or watches.
/// A list that would take too much memory ends early, and says so.
///
/// Used on the node's thread.
final class StatusLists {
  /// A line is held as an object, in the text, and in the answer.
  private static final int LINE_BYTES = 100;

  private final StringBuilder text = new StringBuilder();
  private long room;

  StatusLists(long bytesMax) {
    this.room = bytesMax;
  }

  /// As a follower of ZooKeeper writes it, which does not know when sessions expire.
  String dump(KvStore store, List<ClientConnection> connections, Scheduler clock) {
    Collection<Lease> sessions = store.leasesAfter(0);
    line("SessionTracker dump:");
    line("Global Sessions(%d):".formatted(sessions.size()));
    sessions.forEach(session -> line(id(session.id()) + "\t" + session.ttl() * 1000 + "ms"));
    Map<String, List<String>> ephemerals = new LinkedHashMap<>();
    for (Lease session : sessions) {
      for (Bytes key : store.keysOf(session.id())) {
        if (room < 0) {
          break;
        }
        if (Tree.isNode(key)) {
          add(ephemerals, id(session.id()) + ":", key.toUtf8());
        }
      }
    }
    line("ephemeral nodes dump:");
    line("Sessions with Ephemerals (%d):".formatted(ephemerals.size()));
    groups(ephemerals);
    line("Connections dump:");
    connections(connections, clock);
    return finish();
  }

  private void connections(List<ClientConnection> connections, Scheduler clock) {
    SortedMap<Long, List<String>> byExpiry = new TreeMap<>();
    for (ClientConnection each : connections) {
      long silentMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - each.heard());
      long second =
          (clock.wallMillis()
                  - silentMillis
                  + each.session().map(TreeSession::timeoutMillis).orElse(0))
              / 1000;
      add(byExpiry, second, "ip: " + each + " sessionId: " + id(each));
    }
    line("Connections Sets (%d)/(%d):".formatted(byExpiry.size(), connections.size()));
    Map<String, List<String>> sets = new LinkedHashMap<>();
    byExpiry.forEach((second, set) ->
        sets.put(String.format(Locale.ROOT, "%d expire at %tc:", set.size(), second * 1000), set));
    groups(sets);
  }

  String watchesBySession(Watches<ClientConnection> watches) {
    Map<String, List<String>> paths = new LinkedHashMap<>();
    watches.forEach((watcher, path) -> add(paths, id(watcher), path));
    groups(paths);
    return finish() + "\n";
  }

  String watchesByPath(Watches<ClientConnection> watches) {
    Map<String, List<String>> sessions = new LinkedHashMap<>();
    watches.forEach((watcher, path) -> add(sessions, path, id(watcher)));
    groups(sessions);
    return finish() + "\n";
  }

  private static String id(ClientConnection connection) {
    return id(connection.session().map(TreeSession::id).orElse(0L));
  }

  private static String id(long session) {
    return "0x" + Long.toHexString(session);
  }

  private <K> void add(Map<K, List<String>> groups, K heading, String item) {
    if (takeRoom(heading + item)) {
      groups.computeIfAbsent(heading, _ -> new ArrayList<>()).add(item);
    }
  }

  private void groups(Map<String, List<String>> groups) {
    groups.forEach((heading, items) -> {
      text.append(ControlCharacters.escape(heading)).append('\n');
      items.forEach(item -> text.append('\t').append(ControlCharacters.escape(item)).append('\n'));
    });
  }

  private void line(String line) {
    if (takeRoom(line)) {
      text.append(line).append('\n');
    }
  }

  private boolean takeRoom(String line) {
    room -= LINE_BYTES + 3L * line.length();
    return room >= 0;
  }

  private String finish() {
    return text
        + (room < 0 ? "(the rest is left out, because it would take too much memory)\n" : "");
  }
}
