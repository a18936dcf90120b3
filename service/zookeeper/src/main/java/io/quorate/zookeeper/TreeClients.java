package io.quorate.zookeeper;

import io.netty.channel.EventLoop;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.KvStore;
import io.quorate.kv.Lease;
import io.quorate.kv.tree.NodeEvent;
import io.quorate.kv.tree.Quota;
import io.quorate.kv.tree.SessionEvent;
import io.quorate.kv.tree.TreePath;
import io.quorate.kv.tree.TreeReader;
import io.quorate.kv.tree.UnusedNode;
import io.quorate.protocol.Engine;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.KeyspaceListener;
import io.quorate.server.lease.LeaseTime;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The clients of a keyspace with a tree that are connected to this server. Tells them of changes,
/// and closes their connections when their sessions end.
///
/// Used on the node's thread, except for the methods that say otherwise.
final class TreeClients implements KeyspaceListener {
  /// About how much memory a session takes.
  private static final int SESSION_BYTES = 400;

  private final Keyspace keyspace;
  private final Scheduler scheduler;
  private final BooleanSupplier haveQuotas;
  private final TreeCommands commands;
  private final SessionRenewal renewal;
  private final TreeSearch<UnusedNode> unused;
  private final TreeSearch<Quota> quotas;
  private final Watches<ClientConnection> watches = new Watches<>(ClientConnection::addMemory);

  private final AtomicBoolean hasSpareSession = new AtomicBoolean(true);

  /// By the id of the session.
  private final Map<Long, AttachedClient> clients = new HashMap<>();

  /// The last revision whose changes were reported.
  private long revision;

  /// @param haveQuotas whether quotas have an effect; may be asked by any thread
  TreeClients(Keyspace keyspace, Scheduler scheduler, BooleanSupplier haveQuotas) {
    this.haveQuotas = haveQuotas;
    this.keyspace = keyspace;
    this.scheduler = scheduler;
    this.commands = new TreeCommands(keyspace.keys(), scheduler);
    this.renewal = new SessionRenewal(keyspace.leases()::renew);
    this.unused = new TreeSearch<>(keyspace, scheduler, new UnusedNodes(keyspace, scheduler));
    this.quotas = new TreeSearch<>(keyspace, scheduler, new SoftQuotas(scheduler));
  }

  /// From any thread.
  Keyspace keyspace() {
    return keyspace;
  }

  /// From any thread.
  TreeCommands commands() {
    return commands;
  }

  /// Whether all members enforce quotas, and know that sessions end in parts. From any thread.
  boolean haveQuotas() {
    return haveQuotas.getAsBoolean();
  }

  Watches<ClientConnection> watches() {
    return watches;
  }

  long revision() {
    return revision;
  }

  // ---- sessions

  /// Attaches a connection to a session. May be called by any thread.
  void attach(ClientConnection connection, Handshake handshake, Consumer<Handshake.Result> then) {
    if (handshake.wantsNewSession() && !hasRoomForSession()) {
      then.accept(new Handshake.Unavailable("the keyspace has no room for more sessions"));
      return;
    }
    TreeSession wanted = handshake.wanted(scheduler::random);
    commands.submit(
        connection,
        new Command.AttachTreeSession(
            wanted.id(), wanted.password(), wanted.timeoutSeconds(), handshake.wantsNewSession()),
        outcome -> {
          if (outcome
              instanceof Outcome.Done(KvResponse.AttachTreeSession(var zxid, var attachment), _)) {
            TreeSession session = wanted.attached(attachment, zxid, secondsToLive(wanted));
            add(connection, session);
            if (handshake.wantsNewSession()) {
              then.accept(new Handshake.Attached(session));
            } else {
              renew(session, then);
            }
          } else {
            then.accept(refusal(outcome));
          }
        });
  }

  /// A full keyspace still gets a few sessions a second, because deleting znodes needs one.
  private boolean hasRoomForSession() {
    return keyspace.size().hasRoomFor(SESSION_BYTES) || hasSpareSession.getAndSet(false);
  }

  private Handshake.Result refusal(Outcome<KvResult> outcome) {
    return switch (outcome) {
      case Outcome.Done(var result, _) when result == KvError.TREE_SESSION_ENDED ->
          new Handshake.Ended();
      case Outcome.Done(var result, _) when result == KvError.HAS_OTHER_KEYS ->
          new Handshake.Unavailable(
              "the keyspace %s has other keys; drop it".formatted(keyspace.entry().name()));
      case Outcome.Done<?> _, Outcome.Refused<?> _, Outcome.Unknown<?> _ ->
          new Handshake.Unavailable(TreeCommands.failure(outcome));
    };
  }

  /// The session may be about to end, because its client was away. So the client learns that it has
  /// its session again when the leader has renewed that.
  private void renew(TreeSession session, Consumer<Handshake.Result> then) {
    keyspace.leases().renew(session.id(), lease -> then.accept(renewed(session, lease)));
  }

  private static Handshake.Result renewed(TreeSession session, Optional<LeaseTime> lease) {
    if (lease.isEmpty()) {
      return new Handshake.Unavailable("the leader does not renew its session");
    }
    return lease.get().ttl() > 0 ? new Handshake.Attached(session) : new Handshake.Ended();
  }

  /// Ends a session at the wish of its client. If this server fails meanwhile, the session expires,
  /// and with it the nodes that are left.
  void end(ClientConnection connection, long session, Consumer<Outcome<KvResult>> then) {
    Command end =
        haveQuotas()
            ? new Command.EndTreeSession(session, 0, Command.EndTreeSession.KEYS_MAX)
            : new Command.RevokeLease(session);
    commands.submit(
        connection,
        end,
        outcome -> {
          if (outcome instanceof Outcome.Done(KvResponse _, _)
              && keyspace.keys().replica().store().lease(session).isPresent()) {
            end(connection, session, then);
          } else {
            then.accept(outcome);
          }
        });
  }

  /// If the session has ended since, the client is told soon.
  private long secondsToLive(TreeSession session) {
    return keyspace
        .keys()
        .replica()
        .store()
        .lease(session.id())
        .map(Lease::ttl)
        .orElse(session.timeoutSeconds());
  }

  private void add(ClientConnection connection, TreeSession session) {
    RenewalClock renewals =
        new RenewalClock(Duration.ofMillis(session.timeoutMillis()), scheduler.nanoTime());
    clients.put(session.id(), new AttachedClient(connection, session, renewals));
    connection.whenClosed(() -> scheduler.execute(() -> remove(connection, session.id())));
  }

  private void remove(ClientConnection connection, long session) {
    watches.removeAll(connection);
    clients.computeIfPresent(
        session, (_, client) -> client.connection().equals(connection) ? null : client);
  }

  /// Renews sessions, deletes unused nodes and looks at quotas. To be called several times in the
  /// shortest timeout of a session.
  void tick() {
    hasSpareSession.set(true);
    renewal.tick(List.copyOf(clients.values()), scheduler.nanoTime());
    unused.tick();
    quotas.tick();
  }

  /// Closes all connections.
  void close(String reason) {
    clients.values().forEach(client -> client.connection().end(reason));
  }

  // ---- changes

  @Override
  public void onApplied(KvStore store, KvResult result) {
    if (store.revision() > revision && !clients.isEmpty()) {
      TreeReader tree = store.nodes();
      if (!watches.isEmpty()) {
        NodeEvent.of(store.changes().from(revision + 1)).forEach(event -> report(event, tree));
      }
      if (!(result instanceof KvResponse.ChangeTree)) { // which attaches and ends no session
        SessionEvent.of(store.changes().from(revision + 1)).forEach(this::endOthers);
      }
    }
    revision = store.revision();
  }

  /// The state of another member has replaced that of this one. What the clients have missed is not
  /// known. They find out when they come back.
  @Override
  public void onLoaded(KvStore store) {
    revision = store.revision();
    close("this server has skipped changes, because it had fallen behind");
  }

  /// Removes watches that have reported what was missed before they were set. From any thread.
  void forget(ClientConnection connection, List<Answer> answers, Runnable then) {
    scheduler.execute(() -> {
      for (Answer answer : answers) {
        answer.missed().forEach(event -> watches.forget(event.change(), event.path(), connection));
      }
      then.run();
    });
  }

  private void report(NodeEvent event, TreeReader tree) {
    switch (event.type()) {
      case CREATED -> {
        send(WatchEvent.Change.CREATED, event, tree);
        reportToParent(event, tree);
      }
      case DELETED -> {
        send(WatchEvent.Change.DELETED, event, tree);
        reportToParent(event, tree);
      }
      case DATA_CHANGED -> send(WatchEvent.Change.DATA, event, tree);
    }
  }

  private void reportToParent(NodeEvent event, TreeReader tree) {
    String parent = TreePath.parent(event.path());
    send(
        WatchEvent.Change.CHILDREN,
        new NodeEvent(NodeEvent.Type.DATA_CHANGED, parent, event.zxid(), List.of()),
        tree);
  }

  /// Sends an event to those who watch the node and may read it. Encodes it once, and wakes each
  /// event loop once.
  private void send(WatchEvent.Change change, NodeEvent event, TreeReader tree) {
    Collection<ClientConnection> watchers = watches.changed(change, event.path());
    if (watchers.isEmpty()) {
      return;
    }
    Bytes frame = new WatchEvent(change, event.path(), event.zxid()).encode();
    Map<EventLoop, List<ClientConnection>> receivers =
        watchers.stream()
            .filter(watcher -> tree.isVisible(event, watcher.identities()))
            .collect(Collectors.groupingBy(ClientConnection::eventLoop));
    receivers.forEach(
        (loop, some) -> loop.execute(() -> some.forEach(each -> each.event(event.zxid(), frame))));
  }

  /// Closes the connection of a session if another one was attached, or if the session has ended.
  private void endOthers(SessionEvent event) {
    AttachedClient client = clients.get(event.session());
    if (client != null && client.session().attachment() < event.attachment()) {
      client
          .connection()
          .end(
              event.attachment() == SessionEvent.ENDED
                  ? "its session has ended"
                  : "its session continues on another connection");
    }
  }

  // ---- monitoring

  /// Passes on all clients. From any thread.
  void list(Consumer<Collection<AttachedClient>> then) {
    scheduler.execute(() -> then.accept(List.copyOf(clients.values())));
  }

  /// Passes on what monitoring shows, soon: not while a command is being executed.
  void figures(Consumer<PortFigures.Tree> then) {
    keyspace
        .keys()
        .query(
            Consistency.SERIALIZABLE,
            this::figures,
            outcome -> {
              if (outcome instanceof Outcome.Done(PortFigures.Tree found, _)) {
                then.accept(found);
              }
            });
  }

  private PortFigures.Tree figures(KvStore store) {
    return new PortFigures.Tree(
        mode(),
        store.revision(),
        store.nodes().countNodes(),
        store.bytesInUse(),
        clients.size(),
        watches.watcherCount(),
        watches.pathCount(),
        watches.count());
  }

  private String mode() {
    Engine.Status status = keyspace.status().engine();
    if (status.configuration().members().size() == 1) {
      return "standalone";
    }
    return status.leads() ? "leader" : status.isLearner() ? "observer" : "follower";
  }
}
