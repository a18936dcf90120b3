package io.quorate.server.base.peer;

import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Doubt;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.transaction.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Unary and streaming calls to members, this one included. A request reaches its handler at most
/// once. A call to a silent member is refused after one election timeout if it was not sent, and is
/// unknown after two if it was. Members before release 0.5 are silent. Without calls, there is no
/// timer and no traffic.
///
/// Thread-safe. Handlers and callbacks run on the node's thread, outside of any callback of a
/// group, and must not block.
public final class MemberCalls {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCalls.class);

  /// After so many tasks, the node gets its thread back.
  private static final int TASKS_PER_TURN = 256;

  /// Stands in for a shorter election timeout: a pause of a member should not end its calls.
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);

  private static final String STOP_METHOD = "member.stopping";

  /// Longer than a member takes from its last announcement until it closes its connections.
  private static final Duration STOP_MAX = Duration.ofSeconds(6);

  /// Begins a streaming call at the callee.
  public interface StreamHandler {
    MemberStream.Listener begin(NodeId caller, Bytes request, MemberStream stream);
  }

  /// Executes a unary call at the callee.
  public interface Handler {
    /// @param respond to be called once, by any thread
    void handle(NodeId caller, Bytes request, Consumer<Bytes> respond);
  }

  /// @param callerId the id of the peer's end if the peer calls; 0 for the calls of this member
  private record LinkKey(NodeId peer, long callerId) {}

  private final NodeId self;
  private final BiConsumer<NodeId, Bytes> network;
  private final Scheduler scheduler;
  private final Duration tickInterval;
  private final Account memory;
  private final Map<String, StreamHandler> handlers = new ConcurrentHashMap<>();
  private final Set<NodeId> suspected = ConcurrentHashMap.newKeySet();

  /// The number of announcements of each member that have not expired.
  private final Map<NodeId, Integer> stopping = new ConcurrentHashMap<>();

  private final AtomicLong callNumbers = new AtomicLong();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isTurnDue = new AtomicBoolean();

  // Owned by the node's thread.
  private final Map<LinkKey, LinkCalls> links = new LinkedHashMap<>();
  private boolean isTickDue;

  MemberCalls(
      NodeId self,
      BiConsumer<NodeId, Bytes> network,
      Scheduler scheduler,
      Duration electionTimeout,
      Account memory) {
    this.self = self;
    this.network = network;
    this.scheduler = scheduler;
    this.tickInterval =
        Collections.max(List.of(electionTimeout, TIMEOUT_MIN))
            .dividedBy(LinkCalls.TICKS_PER_ELECTION_TIMEOUT);
    this.memory = memory;
    serve(
        STOP_METHOD,
        (caller, _, respond) -> {
          stopping.merge(caller, 1, Integer::sum);
          scheduler.schedule(
              STOP_MAX,
              () -> stopping.computeIfPresent(caller, (_, count) -> count == 1 ? null : count - 1));
          respond.accept(Bytes.EMPTY);
        });
  }

  /// Uses the notices of a group that all members host. Must be called before the node starts.
  ///
  /// @param memory is charged for open calls and their buffers
  public static MemberCalls over(
      Group<?, ?> group, Scheduler scheduler, Duration electionTimeout, Account memory) {
    MemberCalls calls =
        new MemberCalls(
            group.status().engine().self(), group::tell, scheduler, electionTimeout, memory);
    group.onNotice(calls::receive);
    group.onDisconnect(calls::disconnected);
    return calls;
  }

  public NodeId self() {
    return self;
  }

  /// Sets the handler of a unary method.
  public void serve(String method, Handler handler) {
    serveStream(
        method,
        (caller, request, stream) -> {
          handler.handle(caller, request, stream::finish);
          return _ -> {};
        });
  }

  /// Sets the handler of a streaming method.
  public void serveStream(String method, StreamHandler handler) {
    handlers.put(method, handler);
  }

  /// Makes a unary call, which is cancelled at both members after the timeout.
  ///
  /// @param done see [MemberStream.Listener#onEnd]; but a cancelled call has timed out
  public void call(
      NodeId member,
      String method,
      Bytes request,
      Duration timeout,
      Consumer<Outcome<Bytes>> done) {
    MemberStream stream =
        open(
            member,
            method,
            request,
            outcome ->
                done.accept(
                    switch (outcome) {
                      case Outcome.Unknown<Bytes> _ -> new Outcome.Unknown<>(Doubt.TIMED_OUT);
                      case Outcome.Refused<Bytes>(var reason) when reason == Reason.STOPPED ->
                          new Outcome.Refused<>(Reason.NO_LEADER);
                      case Outcome.Refused<Bytes> _, Outcome.Done<Bytes> _ -> outcome;
                    }));
    execute(() -> scheduler.schedule(timeout, stream::cancel));
  }

  /// Begins a streaming call. If another thread than the node's calls this, the listener may get
  /// events before it returns.
  public MemberStream open(
      NodeId member, String method, Bytes request, MemberStream.Listener listener) {
    CallEnd call = new CallEnd(callNumbers.incrementAndGet(), this::execute, memory.part());
    execute(() -> {
      call.open(method, request, listener);
      linkTo(member).add(call);
    });
    return call;
  }

  /// Lets the other members avoid this one while it can still finish their calls.
  public void announceStop(List<NodeId> members) {
    members.stream()
        .filter(member -> !member.equals(self))
        .forEach(member -> call(member, STOP_METHOD, Bytes.EMPTY, STOP_MAX, _ -> {}));
  }

  /// The member has probably died, so further calls wait for a sign of life.
  void disconnected(NodeId member) {
    execute(() -> {
      suspected.add(member);
      LinkCalls link = links.get(new LinkKey(member, 0));
      if (link != null) {
        link.holdNewCalls();
      }
    });
  }

  /// Whether a member is stopping, or has not been heard since it failed to respond or lost a
  /// connection. Callers try it last.
  public boolean isSuspected(NodeId member) {
    return suspected.contains(member) || isStopping(member);
  }

  /// Whether a member has recently announced its stop.
  public boolean isStopping(NodeId member) {
    return stopping.containsKey(member);
  }

  /// Probes a suspected member without a call, so that the suspicion ends if it responds.
  public void recheck(NodeId member) {
    execute(() -> linkTo(member).requestProbe());
  }

  /// Runs a task on the node's thread, in order with the events and operations of all calls.
  public void execute(Runnable task) {
    tasks.add(task);
    requestTurn();
  }

  private void requestTurn() {
    if (!isTurnDue.getAndSet(true)) {
      try {
        scheduler.execute(this::takeTurn);
      } catch (RejectedExecutionException _) {
        tasks.clear(); // the node has stopped
      }
    }
  }

  /// The frames of all tasks of a turn share their packets.
  private void takeTurn() {
    try {
      for (int i = 0; i < TASKS_PER_TURN && !tasks.isEmpty(); i++) {
        tasks.remove().run();
      }
    } finally {
      links.values().forEach(LinkCalls::flush);
      if (!isTickDue && !links.isEmpty()) {
        isTickDue = true;
        scheduler.schedule(tickInterval, () -> execute(this::tick));
      }
      isTurnDue.set(false);
      if (!tasks.isEmpty()) {
        requestTurn();
      }
    }
  }

  private void tick() {
    isTickDue = false;
    for (var entry : List.copyOf(links.entrySet())) {
      LinkCalls link = entry.getValue();
      link.tick();
      if (link.isSuspected()) {
        suspected.add(entry.getKey().peer());
      }
      if (link.hasExpired()) {
        links.remove(entry.getKey());
        link.close().forEach(CallEnd::losePeer);
      }
    }
  }

  private LinkCalls linkTo(NodeId member) {
    return links.computeIfAbsent(new LinkKey(member, 0), _ -> newLink(member, newId(), 0));
  }

  private LinkCalls newLink(NodeId peer, long callerId, long calleeId) {
    return new LinkCalls(new Link(callerId, calleeId, packet -> send(peer, packet), memory.part()));
  }

  private long newId() {
    return 1 + scheduler.random(Long.MAX_VALUE - 1);
  }

  private void send(NodeId peer, Packet packet) {
    if (peer.equals(self)) {
      execute(() -> dispatch(self, packet));
    } else {
      network.accept(peer, packet.encode());
    }
  }

  void receive(NodeId peer, Bytes notice) {
    try {
      Packet packet = Packet.decode(notice);
      execute(() -> dispatch(peer, packet));
    } catch (IOException e) {
      LOG.warn("dropped a packet from member {}: {}", peer, e.getMessage());
    }
  }

  private void dispatch(NodeId peer, Packet packet) {
    LinkKey key = new LinkKey(peer, packet.isFromCaller() ? packet.callerId() : 0);
    if (packet.calleeId() == 0) {
      links.computeIfAbsent(key, _ -> newLink(peer, packet.callerId(), newId()));
    } else if (packet.kind() != Packet.Kind.PROBE) {
      suspected.remove(peer);
    }
    LinkCalls link = links.get(key);
    boolean isReset = packet.kind() == Packet.Kind.RESET;
    if (link == null || !link.owns(packet)) {
      if (!isReset) {
        send(peer, packet.reset());
      }
    } else if (isReset) {
      links.remove(key);
      link.close().forEach(unsent -> linkTo(peer).add(unsent));
    } else {
      link.receive(packet, first -> link.add(accept(peer, first)));
    }
  }

  private CallEnd accept(NodeId caller, Frame first) {
    StreamHandler handler = handlers.get(first.content().toUtf8());
    CallEnd call = new CallEnd(first.call(), this::execute, memory.part());
    call.accept(
        handler == null ? null : (request, stream) -> handler.begin(caller, request, stream));
    return call;
  }
}
