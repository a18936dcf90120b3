package io.quorate.testkit;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.Keyspace;
import io.quorate.client.NodeStatus;
import io.quorate.client.Outcome;
import io.quorate.testkit.wire.Daemons;
import io.quorate.testkit.wire.PeerProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// A server for the tests of an application: one node or a cluster of several, with etcd's API on
/// free ports of this machine.
///
/// It runs in the JVM of the tests if that is Java 25 or newer. Otherwise, or if the system
/// property `quorate.java.home` names the folder of a newer Java, each node is a process. Without
/// that property a Java is searched in `JAVA_HOME`, in `PATH` and where systems install them.
///
/// With JUnit 5 or 6, register it as an extension. A static field is closed after the tests of its
/// class, and an instance field after each test:
///
/// ```java
/// @RegisterExtension static final QuorateServer ETCD = QuorateServer.start();
/// ```
///
/// Elsewhere, close it yourself. The data are in a temporary directory, which closing deletes.
///
/// Thread-safe.
@API(status = STABLE)
public class QuorateServer implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// The flag that gives each node a free port for ZooKeeper's clients.
  static final String ANY_ZOOKEEPER_PORT = "--zookeeper-listen=127.0.0.1:0";

  /// Has the nodes of ZooKeeper's clients. The server creates it again when it is dropped.
  private static final String ZOOKEEPER_KEYSPACE = "zookeeper";

  private static final String JUNIT = "org.junit.jupiter.api.extension.AfterAllCallback";

  private final List<QuorateNode> nodes;
  private final List<String> flags;
  private final boolean servesZooKeeper;

  /// What exists while the server is open.
  ///
  /// @param folder holds the data of all nodes
  /// @param network the connections between the nodes; unused by a single one
  private record Resources(Path folder, PeerProxy network) {}

  private volatile @Nullable Resources resources;

  QuorateServer(int size, List<String> flags) {
    if (size < 1) {
      throw new IllegalArgumentException("a server has at least one node, not " + size);
    }
    this.flags = flags.stream().filter(flag -> !flag.equals(ANY_ZOOKEEPER_PORT)).toList();
    this.servesZooKeeper = flags.contains(ANY_ZOOKEEPER_PORT);
    this.nodes =
        IntStream.rangeClosed(1, size)
            .mapToObj(number -> new QuorateNode(this, "node" + number, servesZooKeeper))
            .toList();
    try {
      open();
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /// Starts a server with one node. Returns when it serves requests.
  public static QuorateServer start() {
    return start(1);
  }

  /// Starts a cluster. Returns when it has a leader.
  ///
  /// @param size the number of nodes, such as 3
  /// @param flags further flags for all nodes, as for the command `quorate server`, such as
  ///   `--engine=multi-paxos`. Names, directories and addresses are chosen by this method. With
  ///   `--zookeeper-listen=127.0.0.1:0`, each node also serves ZooKeeper's clients
  /// @throws RuntimeException if the flags are wrong, a library on the class path is too old, or
  ///   there is no Java for the server; the message says which
  public static QuorateServer start(int size, String... flags) {
    try {
      return hasJUnit()
          ? JUnitServer.create(size, List.of(flags))
          : new QuorateServer(size, List.of(flags));
    } catch (LinkageError e) {
      throw new IllegalStateException(explanation(e), e);
    }
  }

  static String explanation(LinkageError error) {
    return "the class path has a library that is too old for the server, which needs Netty 4.2,"
        + " gRPC 1.85 and Protobuf 4.36 (with Spring Boot 3, set the property"
        + " netty.version): "
        + error;
  }

  private static boolean hasJUnit() {
    try {
      Class.forName(JUNIT, false, QuorateServer.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  private static Path temporaryFolder() {
    try {
      return Files.createTempDirectory("quorate-server-");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory", e);
    }
  }

  /// Starts all nodes without data.
  final void open() {
    Resources opened = new Resources(temporaryFolder(), new PeerProxy(0));
    resources = opened;
    Map<QuorateNode, String> urls = new LinkedHashMap<>();
    for (QuorateNode node : nodes) {
      urls.put(node, "http://127.0.0.1:" + opened.network.openPortFor(node.peerPort()));
    }
    String members =
        urls.entrySet().stream()
            .map(each -> each.getKey().name() + "=" + each.getValue())
            .collect(Collectors.joining(","));
    urls.forEach((node, url) -> node.configure(opened.folder, url, members, flags));
    launch(nodes);
    nodes.forEach(QuorateNode::awaitReady);
  }

  /// Ends all nodes and deletes their data, but keeps their addresses.
  final void shut() {
    Resources opened = resources;
    if (opened != null) {
      resources = null;
      nodes.forEach(QuorateNode::kill);
      opened.network.close();
      LocalCluster.delete(opened.folder);
    }
  }

  final boolean isOpen() {
    return resources != null;
  }

  /// Starts nodes at the same time, since each of them looks for the others first. A server's
  /// threads are daemons if the thread that starts it is one. So they do not keep a JVM alive whose
  /// tests forget to close the server.
  void launch(List<QuorateNode> stopped) {
    requireOpen();
    try {
      CompletableFuture.allOf(
              stopped.stream()
                  .map(node -> CompletableFuture.runAsync(node::launch, Daemons::start))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      if (e.getCause() instanceof Error cause) {
        throw cause;
      }
      throw e;
    }
  }

  /// The address of the first node, such as `http://127.0.0.1:40123`. Addresses never change.
  public URI uri() {
    return nodes.get(0).uri();
  }

  /// The addresses of all nodes, as jetcd's `Client.builder().endpoints` takes them.
  public List<URI> uris() {
    return nodes.stream().map(QuorateNode::uri).toList();
  }

  /// The addresses of all nodes for ZooKeeper's clients, as these take them:
  /// `127.0.0.1:40124,127.0.0.1:40127`.
  ///
  /// @throws IllegalStateException if the server was started without
  ///   `--zookeeper-listen=127.0.0.1:0`
  public String zooKeeperConnectString() {
    return nodes.stream().map(QuorateNode::zooKeeperAddress).collect(Collectors.joining(","));
  }

  /// The address of the first node for an [EtcdClient].
  public Endpoint endpoint() {
    return nodes.get(0).endpoint();
  }

  /// The addresses of all nodes for [io.quorate.client.Transactions].
  public List<Endpoint> endpoints() {
    return nodes.stream().map(QuorateNode::endpoint).toList();
  }

  /// A client of the first node. It belongs to this server and needs not be closed.
  public EtcdClient client() {
    return nodes.get(0).client();
  }

  public List<QuorateNode> nodes() {
    return nodes;
  }

  /// The node that leads the default keyspace. Waits until all nodes that run and are not isolated
  /// follow it.
  ///
  /// @throws IllegalStateException if these nodes are no majority
  /// @throws CheckFailedException if they have no leader after a minute
  public QuorateNode leader() {
    requireOpen();
    List<QuorateNode> connected = connected();
    if (!isMajority(connected)) {
      throw new IllegalStateException(
          "there is no leader, because only %d of %d nodes are connected"
              .formatted(connected.size(), nodes.size()));
    }
    return LocalCluster.await("a leader", TIMEOUT, () -> commonLeader(connected));
  }

  private List<QuorateNode> connected() {
    return nodes.stream().filter(QuorateNode::isConnected).toList();
  }

  private boolean isMajority(List<QuorateNode> some) {
    return 2 * some.size() > nodes.size();
  }

  /// A former leader may not know yet that it was replaced, so all nodes are asked.
  private static Optional<QuorateNode> commonLeader(List<QuorateNode> nodes) {
    Map<Long, QuorateNode> byId = new HashMap<>();
    Set<Long> leaders = new HashSet<>();
    for (QuorateNode node : nodes) {
      Optional<NodeStatus> status = node.status();
      status.ifPresent(each -> byId.put(each.memberId(), node));
      leaders.add(status.map(NodeStatus::leaderId).orElse(0L));
    }
    return leaders.size() == 1
        ? Optional.ofNullable(byId.get(leaders.iterator().next()))
        : Optional.empty();
  }

  /// Prepares the next test: all nodes run and are connected, and no keyspace has keys. Revisions
  /// continue. ZooKeeper's clients get new sessions.
  public void reset() {
    launch(nodes.stream().filter(node -> !node.isRunning()).toList());
    heal();
    EtcdClient client = leader().client();
    for (Keyspace keyspace : client.keyspaces()) {
      if (servesZooKeeper && keyspace.name().equals(ZOOKEEPER_KEYSPACE)) {
        client.dropKeyspace(keyspace.name());
        continue;
      }
      Outcome<?> outcome = client.inKeyspace(keyspace.name()).deletePrefix(Bytes.EMPTY);
      if (!(outcome instanceof Outcome.Done)) {
        throw new IllegalStateException(
            "cannot delete the keys of keyspace %s: %s".formatted(keyspace.name(), outcome));
      }
    }
  }

  void isolate(QuorateNode node) {
    PeerProxy network = opened().network;
    if (nodes.size() == 1) {
      throw new IllegalStateException("a single node cannot be isolated: use start(3)");
    }
    for (QuorateNode other : nodes) {
      if (other != node) {
        network.link(node.peerPort(), other.peerPort()).cut();
        network.link(other.peerPort(), node.peerPort()).cut();
      }
    }
  }

  /// Connects all isolated nodes again. Returns when they follow a leader, if a majority of the
  /// nodes runs.
  public void heal() {
    opened().network.heal();
    nodes.forEach(QuorateNode::heal);
    awaitLeader();
  }

  /// Waits for a leader if there can be one.
  void awaitLeader() {
    if (isMajority(connected())) {
      leader();
    }
  }

  /// @throws IllegalStateException if the server was closed
  final void requireOpen() {
    opened();
  }

  /// The directory with the data of all nodes.
  final Path folder() {
    return opened().folder;
  }

  private Resources opened() {
    Resources opened = resources;
    if (opened == null) {
      throw new IllegalStateException("this server was closed; start another one");
    }
    return opened;
  }

  /// Stops all nodes and deletes their data. Closing again does nothing.
  @Override
  public void close() {
    shut();
    nodes.forEach(QuorateNode::close);
  }

  @Override
  public String toString() {
    return "Quorate at " + uris();
  }
}
