package io.quorate.jta.database;

import io.quorate.testkit.wire.Daemons;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A port whose connections lead to a server on this machine and can fail in the ways of a network.
/// Faults affect the connections that exist; new ones work.
public final class TcpProxy implements AutoCloseable {
  private static final int WAITING_MAX = 200;
  private static final int BUFFER = 1 << 16;

  private record Trap(String text, Runnable action, CompletableFuture<Void> sprung) {}

  private final int target;
  private final ServerSocket gate;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable Trap> trap = new AtomicReference<>();
  private volatile boolean refusing;

  public TcpProxy(int target) {
    this.target = target;
    try {
      gate = new ServerSocket(0, WAITING_MAX, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Daemons.start(this::accept);
  }

  /// The port for clients.
  public int port() {
    return gate.getLocalPort();
  }

  /// Closes all connections; both sides notice it.
  public void cut() {
    links.forEach(Link::close);
  }

  /// Closes the clients' side of all connections. The server does not notice it and keeps the
  /// sessions, until this proxy is closed.
  public void halfOpen() {
    links.forEach(Link::halfOpen);
  }

  /// Requests still arrive, but instead of the next answer the client sees its connection end. The
  /// server keeps the sessions, until this proxy is closed.
  public void loseAnswers() {
    links.forEach(link -> link.losesAnswers = true);
  }

  /// Whether new connections end at once.
  public void refuse(boolean next) {
    refusing = next;
  }

  /// Runs an action when the next request that contains a text has arrived here, before the server
  /// gets it. So a test can let something fail at a statement such as `COMMIT PREPARED`.
  ///
  /// @return completes after the action
  public CompletableFuture<Void> beforeNext(String text, Runnable action) {
    Trap set = new Trap(text, action, new CompletableFuture<>());
    trap.set(set);
    return set.sprung;
  }

  private void spring(String request) {
    Trap set = trap.get();
    if (set != null && request.contains(set.text) && trap.compareAndSet(set, null)) {
      set.action.run();
      set.sprung.complete(null);
    }
  }

  private void accept() {
    try (gate) {
      while (true) {
        Socket client = gate.accept();
        if (refusing) {
          client.close();
        } else {
          connect(client);
        }
      }
    } catch (IOException e) {
      // The proxy was closed.
    }
  }

  private void connect(Socket client) throws IOException {
    try {
      Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      Link link = new Link(client, server);
      links.add(link);
      Daemons.start(link::carryRequests);
      Daemons.start(link::carryAnswers);
    } catch (IOException e) {
      // The server does not run.
      client.close();
    }
  }

  /// Closes the port and all connections.
  @Override
  public void close() {
    close(gate);
    cut();
  }

  private static void close(Closeable closeable) {
    try {
      closeable.close();
    } catch (IOException e) {
      // It is closed anyway.
    }
  }

  private final class Link {
    private final Socket client;
    private final Socket server;
    private volatile boolean losesAnswers;

    /// The server keeps the session without a client.
    private volatile boolean isHalfOpen;

    Link(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    void carryRequests() {
      byte[] buffer = new byte[BUFFER];
      try {
        for (int read = client.getInputStream().read(buffer);
            read >= 0;
            read = client.getInputStream().read(buffer)) {
          spring(new String(buffer, 0, read, StandardCharsets.ISO_8859_1));
          if (!isHalfOpen) {
            server.getOutputStream().write(buffer, 0, read);
          }
        }
      } catch (IOException e) {
        // One side has closed the connection.
      } finally {
        end();
      }
    }

    void carryAnswers() {
      byte[] buffer = new byte[BUFFER];
      try {
        for (int read = server.getInputStream().read(buffer);
            read >= 0;
            read = server.getInputStream().read(buffer)) {
          if (losesAnswers) {
            halfOpen();
          }
          if (!isHalfOpen) {
            client.getOutputStream().write(buffer, 0, read);
          }
        }
        close();
      } catch (IOException e) {
        end();
      }
    }

    void halfOpen() {
      isHalfOpen = true;
      TcpProxy.close(client);
    }

    /// Tells the server that the client has gone, unless that is lost.
    private void end() {
      if (!isHalfOpen && !losesAnswers) {
        close();
      }
    }

    void close() {
      TcpProxy.close(client);
      TcpProxy.close(server);
      links.remove(this);
    }
  }
}
