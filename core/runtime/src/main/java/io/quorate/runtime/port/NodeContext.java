package io.quorate.runtime.port;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.event.LogNames;
import io.quorate.runtime.event.NodeEvent;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The identity and options of a node, and the time and the wake-up of its thread. All layers use
/// the context, and it leads to none of them.
///
/// Owned by the node's thread, except for [#wakeUp], [#fail] and the constant values.
@SuppressWarnings("deprecation") // LogNames is deprecated for users only
public final class NodeContext {
  private final NodeId self;
  private final NodeOptions options;
  private final Ports ports;
  private final long origin;
  private final LogNames names;
  private final Delays delays;

  /// The context of the whole node, which has the time and the failure.
  private final NodeContext root;

  private final AtomicInteger backgroundTasks = new AtomicInteger();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

  /// The work that waits for its turn; see [#backgroundInTurn].
  private final Queue<Runnable> turns = new ArrayDeque<>(0);

  private int turnsUnderWay;
  private long now;

  /// Null before the start, and if the driver has no thread of its own, as in the simulator.
  private @Nullable Thread owner;

  public NodeContext(NodeId self, NodeOptions options, Ports ports) {
    this.self = self;
    this.options = options;
    this.ports = ports;
    this.origin = drawOrigin(ports);
    this.names = new LogNames();
    this.delays = new Delays();
    this.root = this;
  }

  private NodeContext(NodeContext root, long origin) {
    this.self = root.self;
    this.options = root.options;
    this.ports = root.ports;
    this.origin = origin;
    this.names = root.names;
    this.delays = root.delays;
    this.root = root;
  }

  private static long drawOrigin(Ports ports) {
    return ports.random().nextLong() & ~1L;
  }

  /// A context for one replica, which counts [its background work][#hasBackgroundWork].
  ///
  /// @param hasPredecessor whether the node has released a replica of the group. Requests of that
  ///   one are in the log and in flight, so the new one gets another [#origin]
  public NodeContext forReplica(boolean hasPredecessor) {
    return new NodeContext(root, hasPredecessor ? drawOrigin(ports) : origin);
  }

  public NodeId self() {
    return self;
  }

  public NodeOptions options() {
    return options;
  }

  public long electionTimeoutNanos() {
    return options.engineOptions().electionTimeout().toNanos();
  }

  public LogNames names() {
    return names;
  }

  public Delays delays() {
    return delays;
  }

  public RandomGenerator random() {
    return ports.random();
  }

  /// Identifies this run of the process in the requests that it makes: random, and another one
  /// after each start. An even number: the next one is for [commands that may overtake
  /// others][io.quorate.runtime.codec.PeerMessage.Forward#mayOvertake(RequestId)].
  public long origin() {
    return origin;
  }

  /// The id of a command that this run of the process proposes or forwards.
  ///
  /// @param mayOvertake see [io.quorate.runtime.codec.PeerMessage.Forward#mayOvertake(RequestId)]
  public RequestId commandId(long number, boolean mayOvertake) {
    return new RequestId(mayOvertake ? origin + 1 : origin, number);
  }

  /// Whether this run of the process has made the request.
  public boolean hasMade(RequestId id) {
    return (id.origin() & ~1L) == origin;
  }

  /// Does some work on another thread, and then hands its result to `done` on the node's thread.
  public <T> void background(Callable<T> work, Consumer<T> done) {
    backgroundTasks.incrementAndGet();
    ports
        .background()
        .run(
            work,
            result -> {
              backgroundTasks.decrementAndGet();
              done.accept(result);
              wakeUp();
            });
  }

  /// As [#background], but after all work that any replica has given to this method before. It is
  /// for short work that many replicas may have at once, which would start a thread for each.
  public <T> void backgroundInTurn(Callable<T> work, Consumer<T> done) {
    backgroundTasks.incrementAndGet();
    Runnable begin =
        () -> {
          backgroundTasks.decrementAndGet();
          background(
              work,
              result -> {
                root.endTurn();
                done.accept(result);
              });
        };
    root.turns.add(begin);
    if (root.turnsUnderWay == 0) {
      root.beginTurn();
    }
  }

  /// Begins all work that waits for its turn, of any replica.
  public void beginAllTurns() {
    while (!root.turns.isEmpty()) {
      root.beginTurn();
    }
  }

  private void beginTurn() {
    turnsUnderWay++;
    turns.remove().run();
  }

  private void endTurn() {
    turnsUnderWay--;
    if (turnsUnderWay == 0 && !turns.isEmpty()) {
      beginTurn();
    }
  }

  /// Whether work that was begun with this context has not ended.
  public boolean hasBackgroundWork() {
    return backgroundTasks.get() > 0;
  }

  /// Stops the node because of a failure. May be called by any thread.
  public void fail(RuntimeException cause) {
    root.failure.compareAndSet(null, cause);
    wakeUp();
  }

  /// Begins a run of the node at this time, or throws the first cause that [#fail] was given.
  public void beginRun(long time) {
    now = time;
    RuntimeException cause = failure.get();
    if (cause != null) {
      throw cause;
    }
  }

  /// When the present run of the node began.
  public long now() {
    return root.now;
  }

  /// Makes this the node's thread. To be called when the node starts.
  public void setOwner(Thread thread) {
    root.owner = thread;
  }

  /// Asserts that the caller may use the state of the node and its replicas.
  public void requireNodeThread() {
    Thread expected = root.owner;
    if (expected != null && expected != Thread.currentThread()) {
      throw new InvariantViolation(
          "the thread %s uses the state of a replica, which belongs to the thread %s"
              .formatted(Thread.currentThread().getName(), expected.getName()));
    }
  }

  /// Makes the node run soon.
  public void wakeUp() {
    ports.wakeUp().run();
  }

  /// Passes an event to the node's subscribers.
  public void report(NodeEvent event) {
    ports.events().accept(event);
  }
}
