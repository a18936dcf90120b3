package io.quorate.verify;

import io.quorate.client.Endpoint;
import io.quorate.workloads.NoAnswerException;
import io.quorate.workloads.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// Clients of ZooKeeper's protocol that use one node of the tree.
///
/// @param ports for each server where these clients reach it
record TreeClients(Map<Endpoint, Endpoint> ports, String path) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  TreeClients child(String name) {
    return new TreeClients(ports, path + "/" + name);
  }

  /// Creates the node.
  ///
  /// @throws NoAnswerException if no server does
  void create(String data) {
    for (Endpoint port : ports.values()) {
      try (TreeSession session = new TreeSession(port, TIMEOUT)) {
        session.create(path, data);
        return;
      } catch (IOException _) {
        // The next one may do it.
      }
    }
    throw new NoAnswerException("cannot create " + path);
  }

  /// A client that begins a new session after each failure.
  abstract static class Client implements Workload.Client {
    private final Endpoint port;
    private Optional<TreeSession> session = Optional.empty();

    Client(TreeClients clients, Endpoint server) {
      this.port = Optional.ofNullable(clients.ports.get(server)).orElseThrow();
    }

    /// A session has begun.
    void begun() {}

    /// @throws IOException if the session is of no use any more
    abstract boolean step(TreeSession session) throws IOException;

    @Override
    public final boolean step() {
      try {
        if (session.isEmpty()) {
          session = Optional.of(new TreeSession(port, TIMEOUT));
          begun();
        }
        return step(session.get());
      } catch (IOException _) {
        close();
        return false;
      }
    }

    @Override
    public final void close() {
      session.ifPresent(TreeSession::close);
      session = Optional.empty();
    }
  }
}
