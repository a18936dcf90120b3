package io.quorate.server.port.gateway;

import io.quorate.net.ConnectionLog;
import io.quorate.net.HostPort;
import io.quorate.net.SocketError;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.flags.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards TCP connections to the members of a cluster, as `etcd gateway` does, so that clients
/// need to know only one address. It does not interpret what it forwards: TLS is between client and
/// member.
///
/// A virtual thread copies each direction of a connection. It reads again when the last bytes were
/// written, so a slow receiver slows down the sender. The end of one direction leaves the other
/// open.
public final class Gateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /// Pause after a failure to accept a connection, which a lack of file descriptors can cause.
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

  /// How long the threads may take to end after all connections were closed.
  private static final Duration LAST_TASKS = Duration.ofSeconds(2);

  private static final int BACKLOG = 1024;

  private final ConnectionLog log = new ConnectionLog(LOG, System::nanoTime);
  private final GatewayMembers members;
  private final Duration retryDelay;
  private final Semaphore free;
  private final ServerSocket listening;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  private Gateway(
      ServerSocket listening, List<HostPort> members, Duration retryDelay, int connectionsMax) {
    this.listening = listening;
    this.members = new GatewayMembers(members);
    this.retryDelay = retryDelay;
    this.free = new Semaphore(connectionsMax);
  }

  /// Starts a gateway. Each connection needs two file descriptors, so it accepts half as many as a
  /// server.
  ///
  /// @param members the addresses at which the members serve clients
  /// @param retryDelay how often a member that has refused a connection is tried again
  /// @throws IOException if the gateway cannot listen; the message contains the reason
  public static Gateway start(HostPort listen, List<HostPort> members, Duration retryDelay)
      throws IOException {
    return start(listen, members, retryDelay, ServerLimits.ofProcess().connectionsMax() / 2);
  }

  static Gateway start(
      HostPort listen, List<HostPort> members, Duration retryDelay, int connectionsMax)
      throws IOException {
    ServerSocket listening = new ServerSocket();
    try {
      listening.bind(new InetSocketAddress(listen.host(), listen.port()), BACKLOG);
    } catch (IOException e) {
      listening.close();
      throw new IOException(
          "cannot listen on %s: %s".formatted(listen, SocketError.ofListening(Reason.first(e))), e);
    }
    Gateway gateway = new Gateway(listening, members, retryDelay, connectionsMax);
    gateway.threads.execute(gateway::accept);
    gateway.threads.execute(gateway::retryFailedMembers);
    LOG.info("forwarding connections from {} to {}", listen, members);
    return gateway;
  }

  private void accept() {
    while (!isClosing()) {
      try {
        Socket client = listening.accept();
        if (free.tryAcquire()) {
          startServing(client);
        } else {
          client.close();
          log.warn("clients", "limit", "refused a connection: too many are open");
        }
      } catch (IOException e) {
        if (!isClosingWithin(ACCEPT_PAUSE)) {
          log.warn("clients", "accept", "cannot accept a connection: " + Reason.first(e));
        }
      }
    }
  }

  private void startServing(Socket client) {
    try {
      threads.execute(() -> serve(client));
    } catch (RejectedExecutionException _) {
      close(client); // the gateway was closed while it accepted this connection
    }
  }

  private void serve(Socket client) {
    try {
      register(client);
      Socket member = connect();
      Thread answers = Thread.startVirtualThread(() -> copy(member, client));
      copy(client, member);
      answers.join();
      close(member);
    } catch (IOException e) {
      if (!isClosing()) {
        log.warn("clients", "members", "closed a connection: " + e.getMessage());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      close(client);
      free.release();
    }
  }

  /// Copies until the sender has finished. If one of the connections breaks, both are closed.
  private void copy(Socket from, Socket to) {
    try {
      var _ = from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException _) {
      close(from);
      close(to);
    }
  }

  /// Connects to a member that works.
  private Socket connect() throws IOException {
    for (HostPort member : members.inTurn()) {
      try {
        return connect(member);
      } catch (IOException e) {
        if (isClosing()) {
          throw e;
        }
        if (members.fail(member)) {
          LOG.warn("{} does not accept connections: {}", member, Reason.first(e));
        }
      }
    }
    throw new IOException("no member accepts connections");
  }

  private Socket connect(HostPort member) throws IOException {
    Socket socket = new Socket();
    try {
      register(socket);
      socket.connect(
          new InetSocketAddress(member.host(), member.port()), (int) CONNECT_TIMEOUT.toMillis());
    } catch (IOException e) {
      close(socket);
      throw e;
    }
    if (members.recover(member)) {
      LOG.info("{} accepts connections again", member);
    }
    return socket;
  }

  private void retryFailedMembers() {
    while (!isClosingWithin(retryDelay)) {
      for (HostPort member : members.failed()) {
        try {
          close(connect(member));
        } catch (IOException e) {
          LOG.debug("{} still does not accept connections", member, e);
        }
      }
    }
  }

  /// Remembers a connection, which [#close()] will close.
  private void register(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    open.add(socket);
    if (isClosing()) {
      socket.close();
    }
  }

  private void close(Socket socket) {
    open.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("failed to close a connection", e);
    }
  }

  private boolean isClosing() {
    return closing.getCount() == 0;
  }

  private boolean isClosingWithin(Duration time) {
    try {
      return closing.await(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      return true;
    }
  }

  /// Stops listening and closes all connections.
  @Override
  public void close() {
    closing.countDown();
    try {
      listening.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    open.forEach(this::close);
    threads.shutdown();
    try {
      var _ = threads.awaitTermination(LAST_TASKS.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
