package io.quorate.testkit;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.NodeStatus;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// One node of a [QuorateServer]. It keeps its address and its data while it is stopped.
///
/// Thread-safe.
@API(status = STABLE)
public final class QuorateNode {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final QuorateServer cluster;
  private final String name;
  private final ReservedPort clientPort = new ReservedPort();
  private final ReservedPort peerPort = new ReservedPort();
  private final Optional<ReservedPort> zooKeeperPort;
  private final EtcdClient client;
  private List<String> flags = List.of();
  private @Nullable NodeServer server;
  private volatile boolean running;
  private volatile boolean isolated;

  /// @param servesZooKeeper whether the node has a port for ZooKeeper's clients
  QuorateNode(QuorateServer cluster, String name, boolean servesZooKeeper) {
    this.cluster = cluster;
    this.name = name;
    this.zooKeeperPort = servesZooKeeper ? Optional.of(new ReservedPort()) : Optional.empty();
    this.client = EtcdClient.of(endpoint(), TIMEOUT);
  }

  /// Sets the flags with which the node starts.
  ///
  /// @param folder where the node creates the directory of its data
  /// @param peerUrl where the other nodes reach this one
  synchronized void configure(
      Path folder, String peerUrl, String initialCluster, List<String> moreFlags) {
    List<String> all = new ArrayList<>(moreFlags);
    all.add("--name=" + name);
    all.add("--data-dir=" + folder.resolve(name));
    all.add("--listen-client-urls=" + clientPort.url());
    all.add("--advertise-client-urls=" + clientPort.url());
    all.add("--listen-peer-urls=" + peerPort.url());
    all.add("--initial-advertise-peer-urls=" + peerUrl);
    all.add("--initial-cluster=" + initialCluster);
    zooKeeperPort.ifPresent(port -> all.add("--zookeeper-listen=127.0.0.1:" + port.number()));
    flags = List.copyOf(all);
    isolated = false;
  }

  /// The name that the node has in the cluster: `node1`, `node2`, ...
  public String name() {
    return name;
  }

  /// Where the node serves clients, such as `http://127.0.0.1:40123`. Never changes.
  public URI uri() {
    return URI.create(clientPort.url());
  }

  /// Where the node serves ZooKeeper's clients, such as `127.0.0.1:40124`. Never changes.
  ///
  /// @throws IllegalStateException if the server was started without this port
  public String zooKeeperAddress() {
    return zooKeeperPort
        .map(port -> "127.0.0.1:" + port.number())
        .orElseThrow(() ->
            new IllegalStateException(
                "there is no port for ZooKeeper's clients: use start(1, \"%s\")"
                    .formatted(QuorateServer.ANY_ZOOKEEPER_PORT)));
  }

  /// The same address for an [EtcdClient].
  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", clientPort.number());
  }

  /// A client of this node. It belongs to the node and needs not be closed.
  public EtcdClient client() {
    return client;
  }

  /// Whether the node runs. An isolated node does.
  public boolean isRunning() {
    return running;
  }

  /// Starts the node again with its data. If a majority of the nodes runs, this returns when the
  /// node serves requests.
  ///
  /// @throws IllegalStateException if the node runs
  public void start() {
    cluster.launch(List.of(this));
    cluster.awaitLeader();
  }

  /// Starts the node and does not wait for the others.
  synchronized void launch() {
    if (server != null) {
      throw new IllegalStateException(name + " runs already");
    }
    Optional<Path> java = ServerJava.program();
    clientPort.lend();
    peerPort.lend();
    zooKeeperPort.ifPresent(ReservedPort::lend);
    server =
        java.isPresent() ? ServerInProcess.start(java.get(), flags) : ServerInThisJvm.start(flags);
    running = true;
  }

  /// Waits until the cluster has a leader.
  synchronized void awaitReady() {
    if (server != null) {
      server.awaitReady();
    }
  }

  /// Shuts the node down in an orderly way: it finishes open requests and hands over its
  /// leadership. Does nothing if the node does not run.
  public void stop() {
    end(NodeServer::stop);
  }

  /// Ends the node as if its process had been killed: connections break, and the others have to
  /// find out. All that it has acknowledged is kept. Does nothing if the node does not run.
  public void kill() {
    end(NodeServer::kill);
  }

  private synchronized void end(Consumer<NodeServer> way) {
    if (server != null) {
      running = false;
      way.accept(server);
      server = null;
      clientPort.takeBack();
      peerPort.takeBack();
      zooKeeperPort.ifPresent(ReservedPort::takeBack);
    }
  }

  /// Cuts the network between this node and the others, until [QuorateServer#heal]. Clients still
  /// reach the node. No connection is closed: the nodes notice only that no messages arrive.
  ///
  /// @throws IllegalStateException if there are no other nodes
  public void isolate() {
    cluster.isolate(this);
    isolated = true;
  }

  void heal() {
    isolated = false;
  }

  /// Whether the node runs and is not isolated.
  boolean isConnected() {
    return running && !isolated;
  }

  int peerPort() {
    return peerPort.number();
  }

  Optional<NodeStatus> status() {
    try {
      return Optional.of(client.status());
    } catch (EtcdException e) {
      return Optional.empty();
    }
  }

  /// Releases the address of the node, which must not run.
  void close() {
    client.close();
    clientPort.close();
    peerPort.close();
    zooKeeperPort.ifPresent(ReservedPort::close);
  }

  @Override
  public String toString() {
    return name + " at " + uri();
  }
}
