package io.quorate.zookeeper.session;

import io.quorate.bytes.Bytes;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeEvent;
import io.quorate.kv.tree.PastAcls;
import io.quorate.kv.tree.TreePath;
import io.quorate.zookeeper.watch.CommandEvents;
import io.quorate.zookeeper.watch.Watches;
import io.quorate.zookeeper.wire.WatchEvent;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Reports the changes of one command to the watchers that may read the znodes at that moment.
///
/// Used on the node's thread.
final class EventReport {
  private final KvStore store;
  private final CommandEvents command;
  private final Watches<ClientConnection> watches;

  EventReport(KvStore store, CommandEvents command, Watches<ClientConnection> watches) {
    this.store = store;
    this.command = command;
    this.watches = watches;
  }

  void send() {
    Iterator<NodeEvent> events = command.nodes().iterator();
    for (int i = 0; events.hasNext(); i++) {
      int position = i;
      NodeEvent event = events.next();
      String path = event.path();
      switch (event.type()) {
        case CREATED ->
            send(
                new WatchEvent(WatchEvent.Change.CREATED, path, event.zxid()),
                () -> aclAfter(position, path));
        case DATA_CHANGED ->
            send(
                new WatchEvent(WatchEvent.Change.DATA, path, event.zxid()),
                () -> aclAfter(position, path));
        case DELETED ->
            send(new WatchEvent(WatchEvent.Change.DELETED, path, event.zxid()), event::acl);
      }
      if (event.type() != NodeEvent.Type.DATA_CHANGED) {
        String parent = TreePath.parent(path);
        send(
            new WatchEvent(WatchEvent.Change.CHILDREN, parent, event.zxid()),
            () -> aclAfter(position, parent));
      }
    }
  }

  private List<Acl> aclAfter(int position, String path) {
    return command.aclAfter(position, path, store.nodes());
  }

  /// Encodes the event once, and wakes each event loop once.
  private void send(WatchEvent event, Supplier<List<Acl>> findAcl) {
    Collection<ClientConnection> watchers = watches.changed(event.change(), event.path());
    if (watchers.isEmpty()) {
      return;
    }
    Bytes frame = event.encode();
    List<Acl> acl = findAcl.get();
    watchers.stream()
        .filter(watcher -> PastAcls.allowsEvents(acl, watcher.identities()))
        .collect(Collectors.groupingBy(ClientConnection::eventLoop))
        .forEach((loop, some) ->
            loop.execute(() -> some.forEach(each -> each.event(event.zxid(), frame))));
  }
}
