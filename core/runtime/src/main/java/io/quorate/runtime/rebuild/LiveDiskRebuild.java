package io.quorate.runtime.rebuild;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.Admission;
import io.quorate.net.HostPort;
import io.quorate.net.NodeIdentity;
import io.quorate.net.NodeLoop;
import io.quorate.net.PeerListener;
import io.quorate.net.PeerNetwork;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.codec.Introduction;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.node.PeerConnections;
import io.quorate.runtime.port.BackgroundThreads;
import io.quorate.runtime.port.LoopTask;
import io.quorate.runtime.recovery.Damage;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.wal.FileDisk;
import io.quorate.wal.WalOptions;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A [DiskRebuild] in production, with its own sockets: they are closed when it is complete, and
/// the node opens its own.
public final class LiveDiskRebuild implements AutoCloseable {
  private final LiveNode.Settings settings;
  private final NodeLoop loop = NodeLoop.start("disk-rebuild");
  private final ExecutorService works = BackgroundThreads.newPool();
  private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
  private final LoopTask task = new LoopTask(loop, this::run);
  private final DiskRebuild rebuild;
  private final PeerNetwork network;

  /// The addresses that the network tries, by peer.
  private Map<NodeId, List<HostPort>> dialed = Map.of();

  private boolean closed;

  private LiveDiskRebuild(
      LiveNode.Settings settings,
      Damage damage,
      FileDisk disk,
      WalOptions logOptions,
      LongFunction<Optional<StateMachine<?>>> stateMachines)
      throws IOException {
    SecureRandom secure = new SecureRandom();
    RandomGenerator random = new SplittableRandom(secure.nextLong());
    SnapshotStore store = SnapshotStore.open(disk);
    store.beginRebuild();
    this.settings = settings;
    this.rebuild =
        new DiskRebuild(
            settings.self(),
            settings.options(),
            damage,
            settings.members().keySet(),
            disk,
            logOptions,
            store,
            stateMachines,
            this::send,
            new BackgroundThreads(works, loop, end::completeExceptionally),
            task::wakeUp,
            secure.nextLong());
    this.network =
        PeerConnections.network(
            settings,
            damage.identity().incarnation(),
            loop,
            random,
            new Handshakes(),
            new FromPeers());
  }

  /// Returns when the disk is intact.
  ///
  /// @param stateMachines makes an empty state machine for a group
  /// @throws RuntimeException if no node can help, or the disk fails; the message says what can be
  ///   done
  public static void run(
      LiveNode.Settings settings,
      Damage damage,
      FileDisk disk,
      WalOptions logOptions,
      LongFunction<Optional<StateMachine<?>>> stateMachines,
      RebuildGuide guide)
      throws IOException {
    try (LiveDiskRebuild live =
        new LiveDiskRebuild(settings, damage, disk, logOptions, stateMachines)) {
      if (live.rebuild.hasNoPeers()) {
        throw damage.unrecoverable();
      }
      live.rebuild.useGuide(guide);
      live.start();
      var _ = live.end.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void start() {
    loop.call(() -> {
      settings.listen().forEach(network::bind);
      dial();
      task.wakeUp();
      return true;
    });
  }

  /// Uses the addresses in the settings, on the disk and in messages of peers: each may be
  /// outdated.
  private void dial() {
    Map<NodeId, List<HostPort>> addresses = new TreeMap<>(settings.members());
    rebuild
        .addresses()
        .forEach((peer, where) -> addresses.merge(peer, where, PeerConnections::either));
    addresses.remove(settings.self());
    addresses.values().removeIf(List::isEmpty);
    if (!addresses.equals(dialed)) {
      addresses.forEach((peer, where) -> network.addPeer(peer.value(), where));
      dialed = addresses;
    }
  }

  /// Does what is due, and returns when to do so again.
  private long run() {
    if (closed) {
      return Long.MAX_VALUE;
    }
    try {
      long deadline = rebuild.run(task.now());
      if (!rebuild.isComplete()) {
        return deadline;
      }
      end.complete(null);
    } catch (RuntimeException | Error e) {
      end.completeExceptionally(e);
    }
    return Long.MAX_VALUE;
  }

  private boolean send(NodeId to, Parcel frame) {
    return network.send(to.value(), frame);
  }

  @Override
  public void close() {
    loop.call(() -> {
      closed = true;
      network.close();
      return true;
    });
    works.close();
    loop.close();
  }

  private final class Handshakes implements Admission {
    @Override
    public Bytes introduction(long peer) {
      return rebuild.introduction().encode();
    }

    @Override
    public Optional<String> objection(NodeIdentity peer, Bytes introduction, boolean isDialed) {
      try {
        return peer.cluster() == settings.cluster()
            ? rebuild.objection(Introduction.decode(introduction))
            : Optional.empty();
      } catch (MalformedException e) {
        return Optional.of("its introduction is malformed: " + e.getMessage());
      }
    }

    @Override
    public void admit(NodeIdentity peer, Consumer<Optional<String>> verdict) {
      rebuild.meet(new NodeId(peer.node()), peer.incarnation(), verdict);
    }
  }

  private final class FromPeers implements PeerListener {
    @Override
    public void received(long from, Parcel frame) {
      rebuild.received(new NodeId(from), frame);
      dial();
      task.wakeUp();
    }

    @Override
    public void connected(long peer) {
      rebuild.connected(new NodeId(peer));
      task.wakeUp();
    }

    @Override
    public void disconnected(long peer) {
      task.wakeUp();
    }

    @Override
    public void ended(long peer) {}
  }
}
