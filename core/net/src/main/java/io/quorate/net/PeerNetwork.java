package io.quorate.net;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.net.tls.Tls;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections between a node and its peers: accepts theirs and keeps one to each of them. The
/// package description has the rules.
///
/// All methods except [#traffic] and [#useNames] must be called on the loop. The listener and the
/// admission are called there, too.
public final class PeerNetwork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

  private final ConnectionContext endpoint;
  private final RandomGenerator jitter;
  private final PeerAcceptor acceptor;
  private final Map<Long, PeerLink> links = new LinkedHashMap<>();
  private final Deque<PeerLink> unflushed = new ArrayDeque<>();
  private boolean closed;

  /// Creates a network that does not listen or dial yet. May be called on any thread.
  ///
  /// @param self the identity of this node
  /// @param tls for addresses with TLS
  /// @param jitter varies the pauses between attempts to dial; used on the loop only
  public PeerNetwork(
      NodeLoop loop,
      NodeIdentity self,
      PeerOptions options,
      Tls tls,
      RandomGenerator jitter,
      Admission admission,
      PeerListener listener) {
    this.endpoint =
        new ConnectionContext(
            loop,
            self,
            options,
            tls,
            admission,
            listener,
            new ConnectionLog(LOG, System::nanoTime),
            new TrafficMeter());
    this.jitter = jitter;
    this.acceptor = new PeerAcceptor(endpoint, this::isPresent, this::addresses);
  }

  /// Sets how the log shows a node; before, it shows the id.
  public void useNames(LongFunction<String> names) {
    endpoint.log().useNames(names);
  }

  /// Listens for peers at one more address.
  ///
  /// @param host a name or address of this machine; a name is resolved by this call
  /// @param port from 1 to 65535, or 0 for any free one
  /// @return the port
  /// @throws java.io.UncheckedIOException naming the address, if it cannot be listened at
  /// @throws IllegalStateException if the network was closed
  public int bind(String host, int port) {
    requireOpen();
    return acceptor.bind(host, port, false);
  }

  /// As [#bind], for peers that speak TLS.
  ///
  /// @throws IllegalStateException if there is no certificate to show, or the network was closed
  public int bindTls(String host, int port) {
    requireOpen();
    var unused = endpoint.tls().acceptor();
    return acceptor.bind(host, port, true);
  }

  /// As [#bind(String, int)] or [#bindTls], whichever the address says.
  public int bind(HostPort address) {
    return address.tls()
        ? bindTls(address.host(), address.port())
        : bind(address.host(), address.port());
  }

  /// Sets the answers to inquiries of an [InquiryClient]; before, they are empty. Any process that
  /// can connect may ask. With TLS it needs a certificate.
  ///
  /// @param answers called with the id of the node that asks, or 0 if it has none. Returns up to
  ///   65,535 bytes
  public void answerInquiries(LongFunction<Bytes> answers) {
    requireOpen();
    acceptor.answerInquiries(answers);
  }

  /// Sets the answers to join requests; before, they are empty.
  public void answerJoinRequests(JoinHandler joins) {
    requireOpen();
    acceptor.answerJoinRequests(joins);
  }

  /// Sets the answers to GET requests of HTTP, which tools for etcd send to the peers' port;
  /// before, such connections are closed.
  ///
  /// @param pages called with the path. Returns a complete response of HTTP, after which the
  ///   connection is closed
  public void answerPageRequests(Function<String, Bytes> pages) {
    requireOpen();
    acceptor.answerPageRequests(pages);
  }

  /// Keeps a connection to a peer until it is removed. Dials its addresses in turn. If the peer is
  /// known already, the new addresses are used from the next attempt on.
  ///
  /// @throws IllegalArgumentException without an address, or if the peer is this node
  /// @throws IllegalStateException if the network was closed
  public void addPeer(long node, List<HostPort> addresses) {
    requireOpen();
    if (node == endpoint.self().node()) {
      throw new IllegalArgumentException("node %x is this node itself".formatted(node));
    }
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("node %x has no address".formatted(node));
    }
    PeerLink known = links.get(node);
    if (known != null) {
      known.addresses(List.copyOf(addresses));
      return;
    }
    PeerLink link = new PeerLink(endpoint, node, List.copyOf(addresses), jitter);
    links.put(node, link);
    link.start();
  }

  /// Closes the connections with a peer in both directions, without a callback, and stops dialing
  /// it. The [Admission] decides whether the peer may dial again. Does nothing if the peer is not
  /// known.
  public void removePeer(long node) {
    endpoint.loop().requireInLoop();
    PeerLink link = links.remove(node);
    if (link != null) {
      link.close();
    }
    acceptor.drop(node);
  }

  /// Queues a frame. All frames that are queued for a peer during one pass of the loop are sent
  /// together after it.
  ///
  /// @return false if the frame was dropped, because the peer is not connected or its queue is full
  /// @throws IllegalArgumentException if the frame is longer than [PeerOptions#frameBytesMax]
  public boolean send(long node, Parcel frame) {
    return send(node, frame, Lane.LONG);
  }

  /// As [#send(long, Parcel)], in this lane.
  public boolean send(long node, Parcel frame, Lane lane) {
    endpoint.loop().requireInLoop();
    PeerLink link = links.get(node);
    if (link == null || !link.send(frame, lane)) {
      endpoint.meter().of(node).dropped();
      return false;
    }
    flushLater(link);
    return true;
  }

  /// Whether a frame for this peer would have to wait for others, because the connection is slow.
  public boolean isBacklogged(long node) {
    endpoint.loop().requireInLoop();
    PeerLink link = links.get(node);
    return link != null && link.isBacklogged();
  }

  /// Whether frames can be sent to this peer, unless its queue is full.
  public boolean isConnected(long node) {
    endpoint.loop().requireInLoop();
    PeerLink link = links.get(node);
    return link != null && link.isUp();
  }

  /// Whether there is a peer with a connection to this node, but none from it. Unless its addresses
  /// are missing or wrong this lasts only a moment.
  public boolean hasOneWayPeer() {
    endpoint.loop().requireInLoop();
    return !acceptor.admitted().stream().allMatch(this::isConnected);
  }

  /// The traffic so far. May be called by any thread. Exact while the loop is idle.
  public Traffic traffic() {
    return endpoint.meter().read();
  }

  /// Closes all connections and stops listening. No callback comes during or after it. The loop
  /// goes on, and with [Transport#NIO] the port is free only after its next pass. Closing again
  /// does nothing.
  @Override
  public void close() {
    endpoint.loop().requireInLoop();
    closed = true;
    acceptor.close();
    links.values().forEach(PeerLink::close);
    links.clear();
  }

  /// Dials a peer at once after it has dialed this node, so that nodes that start together do not
  /// wait for the next attempt.
  private void isPresent(long node) {
    PeerLink link = links.get(node);
    if (link != null) {
      link.dialNow();
    }
  }

  private List<HostPort> addresses(long node) {
    PeerLink link = links.get(node);
    return link == null ? List.of() : link.addresses();
  }

  private void flushLater(PeerLink link) {
    if (unflushed.isEmpty()) {
      endpoint.loop().execute(this::flush);
    }
    if (!unflushed.contains(link)) {
      unflushed.add(link);
    }
  }

  private void flush() {
    // A flush may detect a broken connection. The listener may then send frames, which extends the
    // list.
    while (!unflushed.isEmpty()) {
      unflushed.removeLast().flush();
    }
  }

  private void requireOpen() {
    endpoint.loop().requireInLoop();
    if (closed) {
      throw new IllegalStateException("the network was closed");
    }
  }
}
