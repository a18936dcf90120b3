package io.quorate.testkit.wire;

import static org.apiguardian.api.API.Status.STABLE;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apiguardian.api.API;

/// A proxy between the peer ports of nodes on this machine. For each node it opens a port, which
/// the other nodes use instead of the node's own. So all frames pass [PeerLink]s, which a test can
/// control.
///
/// The proxy learns the ID of a node when another node connects to it for the first time. Until
/// then the links from that node are reliable.
@API(status = STABLE)
public final class PeerProxy implements AutoCloseable {
  private static final int WAITING_MAX = 50;

  private record Direction(int from, int to) {}

  private final long seed;

  /// Only if the proxy does not know the nodes' protocol.
  private final Optional<Dialers> dialers;

  private final List<Closeable> listeners = new ArrayList<>();
  private final Map<Direction, PeerLink> links = new ConcurrentHashMap<>();

  /// The link of nodes whose ports are not known yet.
  private final PeerLink unknown = new PeerLink(0);

  /// The ports of the nodes, by ID.
  private final Map<Long, Integer> ports = new ConcurrentHashMap<>();

  private final Set<Passage> connections = ConcurrentHashMap.newKeySet();

  /// @param seed the seed of random losses, duplicates and delays
  public PeerProxy(long seed) {
    this(seed, Optional.empty());
  }

  private PeerProxy(long seed, Optional<Dialers> dialers) {
    this.seed = seed;
    this.dialers = dialers;
  }

  /// A proxy for nodes with any protocol, so it cuts and delays streams of bytes instead of frames.
  public static PeerProxy ofStreams(long seed, Dialers dialers) {
    return new PeerProxy(seed, Optional.of(dialers));
  }

  /// Knows which node has made a connection.
  @FunctionalInterface
  public interface Dialers {
    /// @param connection as the proxy has accepted it
    /// @return the port of the node, or empty if the connection is none of a node
    Optional<Integer> port(Socket connection);
  }

  /// Opens a port for a node.
  ///
  /// @param port the port of the node itself
  /// @return the port that the other nodes must use
  public synchronized int openPortFor(int port) {
    try {
      ServerSocket gate = new ServerSocket(0, WAITING_MAX, InetAddress.getLoopbackAddress());
      listeners.add(gate);
      Daemons.start(() -> accept(gate, port));
      return gate.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void accept(ServerSocket gate, int port) {
    try (gate) {
      while (true) {
        Socket dialer = gate.accept();
        Daemons.start(() -> serve(dialer, port));
      }
    } catch (SocketException e) {
      // The proxy was closed.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void serve(Socket dialer, int port) {
    if (dialers.isEmpty()) {
      ProxiedConnection.serve(this, port, dialer);
      return;
    }
    try (dialer;
        Socket acceptor = new Socket(InetAddress.getLoopbackAddress(), port)) {
      Optional<Integer> from = dialers.get().port(dialer);
      if (from.isPresent()) {
        PlainConnection connection =
            new PlainConnection(dialer, acceptor, link(from.get(), port), link(port, from.get()));
        connections.add(connection);
        connection.carry();
        connections.remove(connection);
      }
    } catch (IOException e) {
      // The node does not listen. Closing tells the other one.
    }
  }

  /// The link from one node to another.
  ///
  /// @param from the port of the sender
  /// @param to the port of the receiver
  public PeerLink link(int from, int to) {
    return links.computeIfAbsent(
        new Direction(from, to), way -> new PeerLink(seed * 31 + way.hashCode()));
  }

  /// Restores all links and makes them reliable.
  public void heal() {
    links
        .values()
        .forEach(line -> {
          line.restore();
          line.weather(LinkConditions.RELIABLE);
        });
  }

  /// Closes the connections on which one node sends to another. They may reconnect at once.
  public void breakConnections(int from, int to) {
    PeerLink line = link(from, to);
    connections.stream().filter(passage -> passage.link() == line).forEach(Passage::close);
  }

  /// Closes all connections and ports.
  @Override
  public synchronized void close() {
    listeners.forEach(PeerProxy::close);
    connections.forEach(Passage::close);
  }

  static void close(Closeable closeable) {
    try {
      closeable.close();
    } catch (IOException e) {
      // It is closed anyway.
    }
  }

  // ---- for passages

  /// Records the port of a node.
  void learnPort(long node, int port) {
    ports.put(node, port);
  }

  /// The port of a node, if it is known.
  private Optional<Integer> port(long node) {
    return Optional.ofNullable(ports.get(node));
  }

  /// The link from a node to a port.
  PeerLink linkFrom(long node, int to) {
    return port(node).map(port -> link(port, to)).orElse(unknown);
  }

  /// Adds a connection, unless one of the two directions is cut.
  boolean register(ProxiedConnection passage) {
    boolean cut =
        linkFrom(passage.from(), passage.to()).isCut()
            || port(passage.from()).filter(port -> link(passage.to(), port).isCut()).isPresent();
    return !cut && connections.add(passage);
  }

  void unregister(ProxiedConnection passage) {
    connections.remove(passage);
  }

  /// @deprecated use [#openPortFor]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public int gateTo(int port) {
    return openPortFor(port);
  }
}
