package io.quorate.simulator.server;

import io.quorate.simulator.server.inprocess.NodeConnection;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.NodeSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A connection of one of ZooKeeper's clients to a server. What both sides send arrives in order,
/// some milliseconds later.
final class NodeLink {

  private static final int LATENCY_MILLIS_MAX = 12;

  private final ServerWorld world;
  private final SimulatedServer server;
  private final NodeClient client;
  private final Runnable exited = this::lose;

  /// What the server has not got yet.
  private List<Consumer<NodeConnection>> sent = new ArrayList<>();

  private Optional<NodeConnection> connection = Optional.empty();
  private boolean isOver;

  NodeLink(ServerWorld world, SimulatedServer server, NodeClient client) {
    this.world = world;
    this.server = server;
    this.client = client;
    server.life().onExit(exited);
    exchangeSoon();
  }

  SimulatedServer server() {
    return server;
  }

  void attach(NodeSession wanted) {
    sent.add(to -> to.attach(wanted));
  }

  void send(int number, NodeRequest request) {
    sent.add(to -> to.send(number, request));
  }

  /// The client does not care any more. What it has sent still arrives, sometimes much later.
  void abandon(long millis) {
    world.after(millis, this::end);
  }

  private void end() {
    if (!isOver) {
      isOver = true;
      server.life().removeExitListener(exited);
      server.execute(() -> connection.ifPresent(NodeConnection::close));
    }
  }

  private void lose() {
    if (!isOver) {
      isOver = true;
      world.after(LATENCY_MILLIS_MAX, () -> client.lost(this));
    }
  }

  private void exchangeSoon() {
    world.after(
        LATENCY_MILLIS_MAX,
        () -> {
          List<Consumer<NodeConnection>> arriving = sent;
          sent = new ArrayList<>();
          if (!isOver) {
            server.execute(() -> world.reportViolation(() -> exchange(arriving)));
          }
        });
  }

  private void exchange(List<Consumer<NodeConnection>> arriving) {
    if (isOver) {
      return;
    }
    NodeConnection present = connection.orElseGet(server::connectNodeClient);
    connection = Optional.of(present);
    arriving.forEach(each -> each.accept(present));
    present.exchange(server.nanoTime()).forEach(message -> client.received(this, message));
    if (present.isOpen()) {
      exchangeSoon();
    } else {
      server.life().removeExitListener(exited);
      lose();
    }
  }
}
