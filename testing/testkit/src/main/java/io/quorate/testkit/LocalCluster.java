package io.quorate.testkit;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.NodeStatus;
import io.quorate.testkit.wire.PeerProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apiguardian.api.API;

/// A cluster of server processes on free loopback ports of this machine.
@API(status = STABLE)
public final class LocalCluster implements AutoCloseable {
  /// A machine that is busy with other things may need minutes to start a cluster.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
  private static final int PORTS_FROM = 10_000;
  private static final int PORTS_TO = 32_000;
  private static final Map<Integer, ReservedPort> GIVEN_PORTS = new ConcurrentHashMap<>();
  private static final Duration POLL = Duration.ofMillis(50);

  private final Path folder;
  private final List<String> command;
  private final List<String> moreFlags;
  private final List<ServerProcess> nodes = new CopyOnWriteArrayList<>();
  private final Optional<PeerProxy> proxy;
  private int named;

  /// Prepares a cluster without starting it.
  ///
  /// @param folder the directory for data and logs
  /// @param command the command that starts a server and accepts etcd's flags. If it contains
  ///   `{name}`, that stands for the value of the flag `--name`, and so on; then it gets no flags
  /// @param moreFlags further flags of all nodes
  public LocalCluster(Path folder, int size, List<String> command, List<String> moreFlags) {
    this(folder, size, command, moreFlags, Optional.empty());
  }

  private LocalCluster(
      Path folder,
      int size,
      List<String> command,
      List<String> moreFlags,
      Optional<PeerProxy> proxy) {
    this.folder = folder;
    this.command = command;
    this.moreFlags = moreFlags;
    this.proxy = proxy;
    List<ServerProcess.NodeAddress> places = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      places.add(nextAddress());
    }
    for (ServerProcess.NodeAddress place : places) {
      nodes.add(new ServerProcess(place, initialCluster(places), command, moreFlags));
    }
  }

  /// As the constructor, with a proxy between the nodes, which [#network] controls.
  ///
  /// @param seed decides what frames come to in bad weather
  public static LocalCluster withProxy(
      Path folder, int size, List<String> command, List<String> moreFlags, long seed) {
    return new LocalCluster(folder, size, command, moreFlags, Optional.of(new PeerProxy(seed)));
  }

  /// As [#withProxy], for servers with any protocol between them. Their messages are cut and
  /// delayed, but neither lost nor repeated, since TCP prevents that.
  ///
  /// Available on Linux.
  public static LocalCluster withStreamProxy(
      Path folder, int size, List<String> command, List<String> moreFlags, long seed) {
    AtomicReference<LocalCluster> cluster = new AtomicReference<>();
    PeerProxy proxy = PeerProxy.ofStreams(seed, connection -> cluster.get().dialer(connection));
    cluster.set(new LocalCluster(folder, size, command, moreFlags, Optional.of(proxy)));
    return cluster.get();
  }

  /// Whether this system has what [#withStreamProxy] needs.
  public static boolean canProxyStreams() {
    return SocketOwner.isAvailable();
  }

  /// The peer port of the node that has made a connection to the proxy.
  private Optional<Integer> dialer(Socket connection) {
    return nodes.stream()
        .filter(node -> node.hasDialed(connection))
        .findFirst()
        .map(node -> node.address().peerPort());
  }

  private ServerProcess.NodeAddress nextAddress() {
    List<Integer> ports = freePorts(2);
    int peerPort = ports.get(1);
    return new ServerProcess.NodeAddress(
        folder,
        "node" + ++named,
        ports.get(0),
        peerPort,
        proxy.map(each -> each.openPortFor(peerPort)).orElse(peerPort));
  }

  /// The network between the nodes.
  ///
  /// @throws IllegalStateException unless the cluster is [#withProxy]
  public PeerNetwork network() {
    return new PeerNetwork(
        proxy.orElseThrow(() -> new IllegalStateException("this cluster has no proxy")), nodes());
  }

  private static String initialCluster(List<ServerProcess.NodeAddress> places) {
    return String.join(
        ",", places.stream().map(place -> place.name() + "=" + place.peerUrl()).toList());
  }

  /// Prepares another node, which joins this cluster when it starts. Add it as a member first.
  ///
  /// @param ownFlags flags of this node, after those of all nodes
  public ServerProcess newMember(String... ownFlags) {
    return newMember(nextAddress(), ownFlags);
  }

  /// Replaces a stopped founder by a node with the same address and further flags.
  public ServerProcess withFlags(ServerProcess founder, String... ownFlags) {
    List<String> flags = new ArrayList<>(moreFlags);
    flags.addAll(List.of(ownFlags));
    ServerProcess other =
        new ServerProcess(
            founder.address(),
            initialCluster(nodes.stream().map(ServerProcess::address).toList()),
            command,
            flags);
    nodes.set(nodes.indexOf(founder), other);
    return other;
  }

  /// Puts a node that is started by another command, such as another release, in the place of a
  /// node that does not run. It has the same data and flags.
  public ServerProcess withCommand(ServerProcess stopped, List<String> otherCommand) {
    ServerProcess other = stopped.withCommand(otherCommand);
    nodes.set(nodes.indexOf(stopped), other);
    return other;
  }

  /// As [#newMember(String...)], with the address of a former node.
  public ServerProcess replacementFor(ServerProcess former) {
    return replacementFor(former, new String[0]);
  }

  /// As [#newMember(String...)], with the address of a former node.
  public ServerProcess replacementFor(ServerProcess former, String... ownFlags) {
    nodes.remove(former);
    return newMember(former.address(), ownFlags);
  }

  private ServerProcess newMember(ServerProcess.NodeAddress place, String... ownFlags) {
    List<ServerProcess.NodeAddress> places = new ArrayList<>();
    nodes.forEach(node -> places.add(node.address()));
    places.add(place);
    List<String> flags = new ArrayList<>(moreFlags);
    flags.add("--initial-cluster-state=existing");
    flags.addAll(List.of(ownFlags));
    ServerProcess node = new ServerProcess(place, initialCluster(places), command, flags);
    nodes.add(node);
    return node;
  }

  /// Removes a node from this object and kills its process.
  public void remove(ServerProcess node) {
    nodes.remove(node);
    node.kill();
  }

  public List<ServerProcess> nodes() {
    return List.copyOf(nodes);
  }

  public void start() {
    nodes.forEach(ServerProcess::start);
    nodes.forEach(this::awaitReady);
  }

  /// Starts all nodes that do not run, and waits until each node knows its leader.
  public void ensureReady() {
    nodes.stream().filter(node -> !node.isAlive()).forEach(ServerProcess::start);
    nodes.forEach(this::awaitReady);
  }

  /// Waits until a node knows its leader.
  ///
  /// @throws CheckFailedException with the end of the node's log, if its process ends or after the
  ///   timeout
  public void awaitReady(ServerProcess node) {
    try {
      await(
          node.name() + " to know a leader",
          () -> {
            node.requireAlive();
            return status(node).filter(NodeStatus::knowsLeader);
          });
    } catch (CheckFailedException e) {
      throw new CheckFailedException(e.summary() + "; its log ends with", node.lastLogLines());
    }
  }

  /// Waits for a leader.
  public ServerProcess leader() {
    return leaderAmong(nodes);
  }

  /// As [#leader], but ignores the other nodes, which may not know yet that they were replaced.
  public static ServerProcess leaderAmong(List<ServerProcess> some) {
    return await(
        "a leader",
        () ->
            some.stream()
                .filter(node -> status(node).filter(NodeStatus::leads).isPresent())
                .findFirst());
  }

  /// All nodes but this one.
  public List<ServerProcess> others(ServerProcess one) {
    return nodes.stream().filter(node -> node != one).toList();
  }

  public static Optional<NodeStatus> status(ServerProcess node) {
    if (!node.isAlive()) {
      return Optional.empty();
    }
    try (EtcdClient client = EtcdClient.of(node.endpoint(), STATUS_TIMEOUT)) {
      return Optional.of(client.status());
    } catch (EtcdException e) {
      return Optional.empty();
    }
  }

  public static <T> T await(String what, Supplier<Optional<T>> condition) {
    return await(what, TIMEOUT, condition);
  }

  /// Waits until a condition yields a value.
  ///
  /// @throws CheckFailedException after the timeout
  public static <T> T await(String what, Duration timeout, Supplier<Optional<T>> condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() - deadline < 0) {
      Optional<T> met = condition.get();
      if (met.isPresent()) {
        return met.get();
      }
      pause();
    }
    throw new CheckFailedException(
        "waited %d seconds in vain for %s".formatted(timeout.toSeconds(), what));
  }

  /// Sleeps between two polls.
  public static void pause() {
    try {
      Thread.sleep(POLL.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CheckFailedException("interrupted");
    }
  }

  public String endpoints() {
    return String.join(
        ",", nodes.stream().map(ServerProcess::endpoint).map(Endpoint::toString).toList());
  }

  @Override
  public void close() {
    nodes.forEach(ServerProcess::kill);
    proxy.ifPresent(PeerProxy::close);
  }

  /// Free ports. They are below the range of outgoing connections, so that no connection takes one
  /// while its server is down. They belong to this process until it ends, so no port is returned
  /// twice, and no other process gets one.
  public static List<Integer> freePorts(int count) {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      int port = ThreadLocalRandom.current().nextInt(PORTS_FROM, PORTS_TO);
      Optional<ReservedPort> reserved =
          GIVEN_PORTS.containsKey(port) ? Optional.empty() : ReservedPort.of(port);
      reserved.ifPresent(own -> {
        own.lend();
        GIVEN_PORTS.put(port, own);
        ports.add(port);
      });
    }
    return List.copyOf(ports);
  }

  /// Deletes a directory with its content.
  public static void delete(Path folder) {
    try (var files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + folder, e);
    }
  }

  /// @deprecated use [#withProxy]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public static LocalCluster wired(
      Path folder, int size, List<String> command, List<String> moreFlags, long seed) {
    return withProxy(folder, size, command, moreFlags, seed);
  }

  /// @deprecated use [#newMember]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public ServerProcess joining(String... ownFlags) {
    return newMember(ownFlags);
  }

  /// @deprecated use [#replacementFor(ServerProcess)]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public ServerProcess joiningInPlaceOf(ServerProcess former) {
    return replacementFor(former);
  }

  /// @deprecated use [#remove]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public void forget(ServerProcess node) {
    remove(node);
  }
}
