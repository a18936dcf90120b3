package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.kv.Command;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.simulator.world.Rule;
import io.quorate.store.KvGroup;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.NodeSession;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Skips zxids, as a cluster does that resumes from older copies, while ZooKeeper's clients read
/// and reconnect. Each client must be told that its session has expired, and none may read in the
/// new history before that.
final class LostSessionsExpire {
  private static final Rule RULE = Rule.of(LostSessionsExpire.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long SKIPPED = 1_000_000_000;
  private static final int CLIENTS = 12;
  private static final int READS_MAX = 3;
  private static final int PAUSE_MILLIS_MAX = 100;

  private final ServerWorld world;
  private long firstNewZxid = Long.MAX_VALUE;

  LostSessionsExpire(ServerWorld world) {
    this.world = world;
  }

  /// To be called when all faults have ended, and the replicas have converged.
  void check() {
    List<Client> clients = Stream.generate(Client::new).limit(CLIENTS).toList();
    clients.forEach(client -> world.clientProcess().startThread(client::run));
    world
        .world()
        .await(
            "ClientsAreServed",
            TIMEOUT,
            () -> clients.stream().allMatch(client -> client.seenZxid > 0));
    firstNewZxid = clients.getFirst().seenZxid + SKIPPED;
    world.after(PAUSE_MILLIS_MAX, this::skip);
    world
        .world()
        .await("LostSessionsExpire", TIMEOUT, () -> clients.stream().allMatch(Client::isDone));
    for (Client client : clients) {
      RULE.require(
          client.hasExpired,
          "session %x has read at zxid %d, after the skip to %d",
          client.session.id(),
          client.seenZxid,
          firstNewZxid);
    }
  }

  /// Repeats the command until it has taken effect, because the leader can still change.
  private void skip() {
    SimulatedServer server = anyServer();
    Bytes command = KvGroup.encode(new Command.SkipRevisions(firstNewZxid));
    server.execute(() ->
        tree(server)
            .submit(
                command,
                outcome -> {
                  if (!(outcome instanceof Outcome.Done)) {
                    world.after(PAUSE_MILLIS_MAX, this::skip);
                  }
                }));
  }

  private SimulatedServer anyServer() {
    return world.anyServer().orElseThrow();
  }

  private static Group<?, ?> tree(SimulatedServer server) {
    KeyspaceEntry entry =
        Objects.requireNonNull(
            server.core().clusterState().catalogue().byName().get(KeyspaceEntry.OF_TREES));
    return server.core().groups().stream()
        .filter(group -> group.number() == entry.group())
        .findAny()
        .orElseThrow();
  }

  private final class Client {
    private NodeSession session = NodeSession.ofNew(TIMEOUT);
    private long seenZxid;
    private boolean hasExpired;

    boolean isDone() {
      return hasExpired || seenZxid >= firstNewZxid;
    }

    void run() {
      while (!isDone()) {
        try {
          visit(anyServer());
        } catch (IOException _) {
          world.clientProcess().pauseUpTo(PAUSE_MILLIS_MAX);
        }
      }
    }

    private void visit(SimulatedServer server) throws IOException {
      try (SimulatedSocket socket = new SimulatedSocket(world, server, TIMEOUT)) {
        Endpoint endpoint = world.endpoint(server.life().machine());
        ZooKeeperClient client = new ZooKeeperClient(endpoint, socket, session, seenZxid);
        Optional<NodeSession> granted = client.receiveSession();
        hasExpired = granted.isEmpty();
        session = granted.orElse(session);
        for (int reads = world.random().nextInt(READS_MAX); reads > 0 && !isDone(); reads--) {
          seenZxid = client.call(NodeRequest.exists("/")).zxid();
        }
      }
    }
  }
}
