package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.kv.tree.TreeError;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.server.inprocess.NodeMessage;
import io.quorate.simulator.world.Rule;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.NodeSession;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// One of ZooKeeper's clients. It has a node whose data count its writes, and an ephemeral node;
/// and it reads and watches those of the others. When it loses its connection, or abandons it, it
/// attaches another one to its session, at any server.
///
/// It sends several requests without waiting. If each of them takes effect in order and at most
/// once, the number in its node is always the number of the node's changes.
final class NodeClient {
  private static final Rule ONCE = new Rule("RequestsTakeEffectInOrderAndOnce");
  private static final Rule EVENTS = new Rule("EventsPrecedeTheirState");
  private static final Rule BACKWARDS = new Rule("ClientsNeverGoBackwards");

  static final Rule HEARD = new Rule("HeardSessionsLive");

  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  /// The timeout on the fastest clock that a server may have.
  private static final Duration PROMISED =
      TIMEOUT.multipliedBy(1000).dividedBy(1000 + FaultKind.DRIFT_PER_MILLE_MAX);

  private static final int PING_MILLIS = 500;
  private static final int RECONNECT_MILLIS_MAX = 300;

  /// A client is silent for up to twice its timeout.
  private static final int SILENCE_MILLIS_MAX = 8_000;

  /// One of this number of actions is the last one on its connection, or in its session.
  private static final int ABANDONMENTS = 12;

  private static final int ENDS = 40;

  /// One of this number of abandonments begins a silence.
  private static final int SILENCES = 15;

  /// A short silence. The session survives one, and two only if it is renewed between them.
  private static final Duration SHORT_SILENCE = TIMEOUT.multipliedBy(2).dividedBy(3);

  /// One of this number of abandonments leaves a server whose messages to its peers are slow.
  private static final int SLOW_SERVERS = 2;

  private static final int SLOWNESS_MILLIS_MAX = 150;

  /// As long as so many requests wait, the client sends no more.
  private static final int WAITING_MAX = 50;

  private final ServerWorld world;
  private final RandomGenerator random;
  private final NodeHistory history;
  private final int number;
  private final int count;

  private Optional<NodeLink> link = Optional.empty();
  private boolean isAttached;

  /// Whether the client knows what has become of its requests on earlier connections.
  private boolean isReady;

  private boolean isSilent;

  /// Whether the client falls silent again as soon as it has its session back.
  private boolean returnsBriefly;

  /// When the client has last asked for a session.
  private Duration asked = Duration.ZERO;

  /// The session lives at least until this time, because it was attached before.
  private Duration promisedUntil = Duration.ZERO;

  /// The last session that the client has asked to close. As in ZooKeeper, that request may take
  /// effect even after another connection was attached.
  private long closedSession;

  private NodeSession session = NodeSession.ofNew(TIMEOUT);
  private int requests;

  /// What to do with the answers that are missing, in the order of the requests.
  private final Queue<Pending> waiting = new ArrayDeque<>();

  /// The ephemeral node of the present session.
  private String ephemeral = "";

  /// Ephemeral nodes whose sessions have ended, until another request shows when.
  private final List<String> ended = new ArrayList<>();

  private int ephemerals;
  private long zxid;

  /// The last number that was written, and the last one that was confirmed.
  private int written;

  private int confirmed;

  /// The last change of each node that the client watches, as it has seen it.
  private final Map<String, Long> watched = new TreeMap<>();

  /// The last number that the client has seen in each node.
  private final Map<String, Integer> seen = new TreeMap<>();

  /// A request without an answer.
  private record Pending(int number, Consumer<NodeMessage.Answer> then) {}

  /// @param count of all clients
  NodeClient(ServerWorld world, NodeHistory history, int number, int count) {
    this.world = world;
    this.random = world.world().newRandom("NodeClient");
    this.history = history;
    this.number = number;
    this.count = count;
    connectSoon();
    pingLater();
  }

  private String ownNode() {
    return nodeOf(number);
  }

  private static String nodeOf(int client) {
    return "/count-" + client;
  }

  // ---- connections

  private void connectSoon() {
    connectSoon(RECONNECT_MILLIS_MAX);
  }

  private void connectSoon(long millisMax) {
    world.after(
        millisMax,
        () -> {
          if (link.isEmpty() && !isSilent) {
            world.anyServer().ifPresentOrElse(this::connect, this::connectSoon);
          }
        });
  }

  private void connect(SimulatedServer server) {
    NodeLink opened = new NodeLink(world, server, this);
    opened.attach(session);
    asked = world.world().time();
    link = Optional.of(opened);
  }

  /// The server has closed the connection, or has died.
  void lost(NodeLink lost) {
    if (link.filter(lost::equals).isPresent()) {
      disconnected();
      connectSoon();
    }
  }

  private void disconnected() {
    link = Optional.empty();
    isAttached = false;
    isReady = false;
    waiting.clear();
  }

  private void pingLater() {
    world.after(
        PING_MILLIS,
        () -> {
          if (isAttached) {
            link.orElseThrow().send(NodeReply.PING, NodeRequest.ping());
          }
          pingLater();
        });
  }

  void received(NodeLink from, NodeMessage message) {
    if (link.filter(from::equals).isEmpty()) {
      return;
    }
    switch (message) {
      case NodeMessage.Attached(var attached) -> {
        isAttached = true;
        if (session.id() != attached.id()) {
          world.count("sessions of nodes");
        }
        session = attached;
        promisedUntil = asked.plus(PROMISED);
        if (returnsBriefly) {
          returnsBriefly = false;
          from.abandon(1);
          disconnected();
          beSilent(SHORT_SILENCE);
        } else {
          begin();
        }
      }
      case NodeMessage.Ended() -> {
        HEARD.require(
            session.id() == closedSession || world.world().time().compareTo(promisedUntil) >= 0,
            "a session has ended, although it was attached and has to live until %s",
            promisedUntil);
        world.count("expired sessions of nodes");
        sessionEnded();
      }
      case NodeMessage.Event(var path) -> {
        world.count("events of nodes");
        watched.remove(path);
      }
      case NodeMessage.Answer answer
          when answer.error() == TreeError.RUNTIME_INCONSISTENCY.code() -> {
        // The last server of a cluster could not read a value for a moment.
        world.count("unreadable nodes");
        abandon();
      }
      case NodeMessage.Answer answer -> {
        if (answer.number() != NodeReply.PING) {
          answered(answer);
        }
      }
    }
  }

  private void sessionEnded() {
    session = NodeSession.ofNew(TIMEOUT);
    promisedUntil = Duration.ZERO;
    isReady = false;
    ended.add(ephemeral);
    ephemeral = "";
    watched.clear();
  }

  /// The first requests of a connection: they find out what has become of the last ones of the
  /// connection before.
  private void begin() {
    if (!watched.isEmpty()) {
      send(NodeRequest.setWatches(zxid, List.copyOf(watched.keySet())), _ -> {});
    }
    send(
        NodeRequest.create(ownNode(), Bytes.utf8("0")),
        answer -> {
          if (answer.error() == 0) {
            history.written(ownNode(), answer.zxid());
          }
        });
    send(
        NodeRequest.getData(ownNode()),
        answer -> {
          int found = number(answer);
          ONCE.require(
              found >= confirmed && found <= written,
              "%s has %d, and %d to %d were expected",
              ownNode(),
              found,
              confirmed,
              written);
          written = found;
          confirmed = found;
          isReady = true;
          if (ephemeral.isEmpty()) {
            createEphemeral();
          }
        });
  }

  private void createEphemeral() {
    String path = "/ephemeral-%d-%d".formatted(number, ++ephemerals);
    send(
        NodeRequest.create(path, Optional.of(Bytes.EMPTY), List.of(Acl.OPEN), Mode.EPHEMERAL),
        answer -> {
          ephemeral = path;
          history.created(path, answer.zxid());
        });
  }

  // ---- requests

  private void send(NodeRequest request, Consumer<NodeMessage.Answer> then) {
    waiting.add(new Pending(++requests, then));
    link.orElseThrow().send(requests, request);
  }

  private void answered(NodeMessage.Answer answer) {
    Pending next = waiting.remove();
    ONCE.require(
        next.number == answer.number(),
        "%s came before the answer to request %d",
        answer,
        next.number);
    BACKWARDS.require(answer.zxid() >= zxid, "zxid %d after %d", answer.zxid(), zxid);
    zxid = answer.zxid();
    watched.forEach((path, known) -> {
      long changed = history.changed(path);
      EVENTS.require(
          changed <= known || changed > zxid,
          "%s has changed at %d, and there was no event before the answer at %d",
          path,
          changed,
          zxid);
    });
    next.then.accept(answer);
  }

  void scheduleNext() {
    world.after(100, this::act);
  }

  private void act() {
    if (world.world().isHealed()) {
      return;
    }
    if (isReady && waiting.size() < WAITING_MAX) {
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        sendAny();
      }
      if (random.nextInt(ENDS) == 0) {
        closeSession();
      }
      if (random.nextInt(ABANDONMENTS) == 0) {
        abandon();
      }
    }
    scheduleNext();
  }

  private void closeSession() {
    String last = ephemeral;
    closedSession = session.id();
    isReady = false;
    send(
        NodeRequest.closeSession(),
        answer -> {
          history.ended(last, answer.zxid());
          sessionEnded();
        });
  }

  private void abandon() {
    NodeLink last = link.orElseThrow();
    last.abandon(1 + random.nextLong(RECONNECT_MILLIS_MAX));
    disconnected();
    if (random.nextInt(SILENCES) == 0) {
      beSilent(Duration.ofMillis(random.nextInt(SILENCE_MILLIS_MAX)));
    } else if (random.nextInt(SILENCES) == 0) {
      returnsBriefly = true;
      beSilent(SHORT_SILENCE);
    } else if (random.nextInt(SLOW_SERVERS) == 0) {
      // The writes of the old connection reach the leader after those of the new one.
      world.slowDown(last.server(), Duration.ofMillis(random.nextInt(SLOWNESS_MILLIS_MAX)));
      connectSoon(1);
    } else {
      connectSoon();
    }
  }

  private void beSilent(Duration time) {
    isSilent = true;
    world
        .world()
        .after(
            time.toNanos(),
            () -> {
              isSilent = false;
              connectSoon();
            });
  }

  private void sendAny() {
    int other = random.nextInt(count);
    switch (random.nextInt(6)) {
      case 0, 1 -> write();
      case 4 -> writeEphemeral();
      case 2 -> {
        int expected = written;
        send(
            NodeRequest.getData(ownNode()),
            answer ->
                ONCE.require(
                    number(answer) == expected,
                    "%s instead of %d: %s",
                    ownNode(),
                    expected,
                    answer));
      }
      case 3 -> watch(nodeOf(other));
      default -> lookForAny();
    }
  }

  private void write() {
    int value = ++written;
    send(
        NodeRequest.setData(ownNode(), Bytes.utf8("" + value)),
        answer -> {
          ONCE.require(
              answer.stat().filter(stat -> stat.version() == value).isPresent(),
              "write %d: %s",
              value,
              answer);
          confirmed = value;
          history.written(ownNode(), answer.zxid());
          history.alive(ephemeral, answer.zxid());
          ended.forEach(path -> history.ended(path, answer.zxid()));
          ended.clear();
          world.count("writes of nodes");
        });
  }

  private void writeEphemeral() {
    String path = ephemeral;
    if (!path.isEmpty()) {
      send(
          NodeRequest.setData(path, Bytes.EMPTY),
          answer -> {
            history.looked(path, answer.zxid(), answer.error() == 0);
            history.alive(path, answer.zxid());
          });
    }
  }

  private void watch(String path) {
    send(
        NodeRequest.watch(path),
        answer -> {
          if (answer.error() == 0) {
            int found = number(answer);
            int before = seen.getOrDefault(path, 0);
            BACKWARDS.require(found >= before, "%s: %s after %d", path, answer, before);
            seen.put(path, found);
            long changed = answer.stat().orElseThrow().modifiedZxid();
            Long known = watched.put(path, changed);
            EVENTS.require(
                known == null || known == changed,
                "%s has changed at %d and again at %d, without an event",
                path,
                known,
                changed);
          }
        });
  }

  private void lookForAny() {
    List<String> all = history.ephemerals();
    if (!all.isEmpty()) {
      look(all.get(all.size() - 1 - random.nextInt(Math.min(all.size(), 2 * count))));
    }
  }

  private void look(String path) {
    send(
        NodeRequest.getData(path),
        answer -> history.looked(path, answer.zxid(), answer.error() != TreeError.NO_NODE.code()));
  }

  // ---- when all faults have ended

  /// Whether it is attached to a session and nothing is under way.
  boolean isQuiet() {
    return isReady && !ephemeral.isEmpty() && waiting.isEmpty();
  }

  long session() {
    return session.id();
  }

  /// Shows that it has got another session, if its old one has ended.
  void writeAgain() {
    write();
  }

  /// Looks for all ephemeral nodes that ever existed.
  void lookForAll() {
    history.ephemerals().forEach(this::look);
  }

  /// The number in a node, which is also the number of its changes.
  private static int number(NodeMessage.Answer answer) {
    int found = answer.data().isEmpty() ? -1 : Integer.parseInt(answer.data());
    ONCE.require(
        answer.stat().filter(stat -> stat.version() == found).isPresent(),
        "a node with another number of changes: %s",
        answer);
    return found;
  }
}
