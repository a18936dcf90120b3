package io.quorate.runtime;

import io.quorate.bytes.Parcel;
import io.quorate.memory.MemoryAccounts;
import io.quorate.net.Lane;
import io.quorate.net.NodeLoop;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.node.Node;
import io.quorate.runtime.node.NodeEventLog;
import io.quorate.runtime.node.PeerConnections;
import io.quorate.runtime.port.BackgroundThreads;
import io.quorate.runtime.port.BlockedThread;
import io.quorate.runtime.port.LoopTask;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.LineageException;
import io.quorate.runtime.recovery.Storage;
import io.quorate.wal.DurabilityListener;
import io.quorate.wal.LogRecord;
import io.quorate.wal.LogWriter;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives the [Node] of a [LiveNode], and connects it to its sockets and its disk.
///
/// The node's thread runs the node and owns the peer sockets; a second one writes the log. After a
/// failure the node stops permanently.
final class NodeDriver {
  private static final Logger LOG = LoggerFactory.getLogger(LiveNode.class);

  /// Batches that may wait for the log; the node has no more under way.
  private static final int LOG_QUEUE_LENGTH = Writes.UNDER_WAY_MAX;

  private static final int LOG_BATCH_BYTES = 4 << 20;

  /// How often to check whether a full disk has space again.
  private static final Duration FULL_DISK_RETRY = Duration.ofSeconds(1);

  /// After so long without an end of a run, the log says where the node's thread is.
  private static final Duration BLOCKED = Duration.ofSeconds(5);

  /// Twice the longest pause between two attempts to dial a peer.
  private static final Duration REDIAL = Duration.ofSeconds(2);

  private static final int EVENT_BUFFER_SIZE = 4096;
  private static final int MAX_EVENT_READERS = 16;

  final NodeLoop loop = NodeLoop.start("node");
  final LoopTask task = new LoopTask(loop, this::run);
  final Node node;
  final PeerConnections peers;
  final HostedGroups groups = new HostedGroups();
  final AddressExchange addresses;
  final LogWriter log;
  final NodeEvents events =
      new NodeEvents(InstantSource.system(), EVENT_BUFFER_SIZE, MAX_EVENT_READERS);
  final NodeEventLog eventLog = new NodeEventLog(loop::schedule);

  /// See [LiveNode#failure].
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  /// See [LiveNode#removal].
  final CompletableFuture<Void> removal = new CompletableFuture<>();

  private final LiveNode.Settings settings;
  private final NodeDirectory directory;
  private final LongSupplier clock = task::now;
  private final DiskMargin margin;
  private final ExecutorService works = BackgroundThreads.newPool();
  private final AtomicBoolean closed = new AtomicBoolean();
  private boolean leaving;
  private volatile boolean started;
  private volatile boolean stopped;

  NodeDriver(LiveNode.Settings settings, MemoryAccounts memory, NodeDirectory directory) {
    RandomGenerator random = new SplittableRandom(new SecureRandom().nextLong());
    Storage.Intact found = directory.content();
    this.settings = settings;
    this.directory = directory;
    this.margin = new DiskMargin(settings.directory());
    Ports ports =
        new Ports(
            new ToPeers(),
            new ToLog(),
            found.snapshots(),
            new InBackground(),
            random,
            task::wakeUp,
            this::report);
    this.node = new Node(settings.self(), settings.options(), memory, ports, found.recovery());
    node.useWriteFilter(directory.writeFilter());
    node.recordStart(found.wal().identity().incarnation(), System.currentTimeMillis());
    this.peers =
        new PeerConnections(
            settings,
            found.wal().identity().incarnation(),
            node,
            loop,
            random,
            task::wakeUp,
            this::report);
    this.addresses = new AddressExchange(settings, this);
    this.log = LogWriter.start(found.wal(), LOG_BATCH_BYTES, LOG_QUEUE_LENGTH, new FromLog());
  }

  /// Listens for the other nodes, connects to them and begins.
  void start() {
    onLoop(() -> {
      node.setOwner(Thread.currentThread());
      peers.open();
      node.startUpgrade();
      started = true;
      task.wakeUp();
    });
    works.execute(this::reportIfBlocked);
  }

  /// Waits until the members of a cluster that counts on this node have had time to dial it.
  void awaitCallers() {
    try {
      var _ = failure.get(REDIAL.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException _) {
      // No member has objected.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void reportIfBlocked() {
    BlockedThread blocked = new BlockedThread(task, BLOCKED);
    try {
      while (!closed.get()) {
        Thread.sleep(BLOCKED);
        blocked.report().ifPresent(LOG::error);
      }
    } catch (InterruptedException _) {
      // The node stops.
    }
  }

  /// See [io.quorate.runtime.NodeHandle#logIsFull].
  boolean diskIsFull() {
    return node.areFilesFull() || logIsFull();
  }

  int openFiles() {
    return directory.openFiles();
  }

  private boolean logIsFull() {
    return log.full() || margin.isReached();
  }

  /// See [GroupHost#diskSpace].
  DiskSpace diskSpace() {
    try {
      if (margin.claimCheck()) {
        works.execute(margin::runClaimedCheck);
      }
    } catch (RejectedExecutionException _) {
      // The node stops.
    }
    return margin.space();
  }

  private void checkMargin() {
    try {
      works.execute(() -> {
        snapshots().freeSpace();
        margin.check();
        task.wakeUp();
      });
    } catch (RejectedExecutionException _) {
      // The node stops.
    }
  }

  SnapshotStore snapshots() {
    return directory.content().snapshots();
  }

  /// Runs an action on the node's thread, and waits for its end.
  void onLoop(Runnable action) {
    loop.call(() -> {
      action.run();
      return true;
    });
  }

  /// Runs an action on the node's thread, soon.
  void executeUnlessStopped(Runnable action) {
    loop.execute(() -> {
      if (!stopped) {
        action.run();
      }
    });
  }

  /// @throws IllegalStateException if a call that waits for the node would wait in vain
  void requireMayBlock() {
    if (loop.inLoop()) {
      throw new IllegalStateException("this call blocks, so a callback must not make it");
    }
    if (!started || stopped) {
      throw new IllegalStateException(stopped ? "this node has stopped" : "start this node first");
    }
  }

  boolean isStopped() {
    return stopped;
  }

  // ---- on the node's thread

  /// Does what is due, and returns when to do so again.
  private long run() {
    if (stopped) {
      node.stop(); // for requests that slipped in
      return Long.MAX_VALUE;
    }
    try {
      long deadline = node.run(clock);
      peers.follow();
      addresses.follow();
      if (node.isRemoved() && !leaving) {
        leave();
      }
      return deadline;
    } catch (RuntimeException | Error e) {
      fail(e);
      return Long.MAX_VALUE;
    }
  }

  /// Waits before stopping. Other members may still learn from this node that it was removed, or it
  /// may learn that it was added again: after a start with an old disk, the entries that it gets
  /// begin with its former removal.
  private void leave() {
    leaving = true;
    loop.schedule(
        settings.options().engineOptions().electionTimeout(),
        () -> {
          if (!node.isRemoved()) {
            leaving = false;
          } else if (node.expectsEntries(task.now())) {
            leave();
          } else {
            LOG.warn("this node was removed from the cluster and stops");
            halt();
            removal.complete(null);
          }
        });
  }

  private void fail(Throwable cause) {
    if (!stopped) {
      LOG.error("stopping the node: {}", cause.getMessage(), cause);
      halt();
      if (cause instanceof LineageException reason && reason.isSecondCluster()) {
        NodeDirectory.markSecondCluster(settings.directory(), reason);
      }
      failure.complete(cause);
    }
  }

  private void haltOrderly() {
    try {
      if (!stopped) {
        node.writeCommitIndexes();
      }
    } catch (IllegalStateException e) {
      fail(e); // the log has just failed
    }
    halt();
  }

  private void halt() {
    if (!stopped) {
      stopped = true;
      node.stop();
      peers.close();
    }
  }

  private void report(NodeEvent event) {
    events.add(event);
    eventLog.tell(event);
    addresses.observe(event);
  }

  // ---- the end

  /// See [LiveNode#close]. If no thread can be started, the caller's own stops the node, however
  /// long that takes. The node's thread cannot do that, so in a callback this throws, and the node
  /// can be closed later.
  void close(Duration timeout, ThreadFactory threads) {
    if (closed.getAndSet(true)) {
      return;
    }
    Thread stop = threads.newThread(this::stop);
    try {
      stop.start();
    } catch (OutOfMemoryError e) {
      if (loop.inLoop()) {
        closed.set(false);
        throw e;
      }
      stop();
      return;
    }
    if (!loop.inLoop() && !hasEnded(stop, timeout)) {
      LOG.warn(
          "the node in {} has not stopped within {} s: its disk stalls, or a callback blocks it",
          settings.directory(),
          timeout.toSeconds());
    }
  }

  private void stop() {
    onLoop(this::haltOrderly);
    works.shutdownNow(); // a snapshot that is half written is of no use
    works.close();
    log.close();
    loop.close();
    directory.close();
  }

  /// Waits for the end of a thread, even if the caller is interrupted.
  private static boolean hasEnded(Thread thread, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean interrupted = false;
    boolean ended = false;
    while (!ended && deadline - System.nanoTime() > 0) {
      try {
        ended = thread.join(Duration.ofNanos(deadline - System.nanoTime()));
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return ended;
  }

  // ---- the ports of the node

  private final class ToPeers implements Ports.Network {
    @Override
    public boolean send(NodeId to, Parcel frame) {
      return peers.network().send(to.value(), frame);
    }

    @Override
    public boolean send(NodeId to, Parcel frame, Lane lane) {
      return peers.network().send(to.value(), frame, lane);
    }

    @Override
    public boolean isBacklogged(NodeId to) {
      return peers.network().isBacklogged(to.value());
    }
  }

  private final class ToLog implements Ports.Log {
    private long retriedAt;

    @Override
    public void write(long ticket, List<LogRecord> records) {
      if (!log.submit(ticket, records)) {
        throw new IllegalStateException("the log has failed and accepts no more writes");
      }
    }

    @Override
    public List<LogRecord> read(List<RecordLocation> locations) throws IOException {
      return directory.content().wal().read(locations);
    }

    @Override
    public long segmentBytes() {
      return directory.content().wal().segmentBytes();
    }

    @Override
    public boolean fits(LogRecord record) {
      return log.fits(record);
    }

    @Override
    public void requireHealthy() {
      directory.content().wal().requireHealthy();
    }

    @Override
    public boolean full() {
      boolean full = logIsFull();
      if (full && System.nanoTime() - retriedAt > FULL_DISK_RETRY.toNanos()) {
        retriedAt = System.nanoTime();
        log.retrySpare();
        checkMargin();
      }
      return full;
    }

    @Override
    public boolean reserveExhausted() {
      return log.reserveExhausted();
    }

    @Override
    public long segment() {
      return log.position().segment();
    }

    @Override
    public void dropBefore(long segment) {
      log.dropBefore(segment);
    }

    @Override
    public long firstSegment() {
      return directory.content().wal().firstSegment();
    }

    @Override
    public boolean endSegment(long segment, boolean savesSpace) {
      return directory.content().wal().endSegment(segment, savesSpace);
    }

    @Override
    public DiskSpace space() {
      return diskSpace();
    }
  }

  private final class InBackground implements Ports.Background {
    private final BackgroundThreads background =
        new BackgroundThreads(works, loop, NodeDriver.this::fail);

    @Override
    public <T> void run(Callable<T> work, Consumer<T> done) {
      background.run(
          work,
          result -> {
            if (!stopped) {
              done.accept(result);
            }
          });
    }

    /// A work that pauses after the stop ends when its thread is interrupted.
    @Override
    public void pause(Consumer<Runnable> onNodeThread) {
      background.pause(resume -> {
        if (!stopped) {
          onNodeThread.accept(resume);
        }
      });
    }
  }

  private final class FromLog implements DurabilityListener {
    @Override
    public void located(List<RecordLocation> locations) {
      node.located(locations);
    }

    @Override
    public void durable(long highestTicket) {
      node.durable(highestTicket);
      margin.check();
    }

    @Override
    public void failed(Throwable cause) {
      loop.execute(() -> fail(cause));
    }
  }
}
