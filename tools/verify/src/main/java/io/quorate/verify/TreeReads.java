package io.quorate.verify;

import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.workloads.Histories;
import io.quorate.workloads.HistoryWriter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Clients of ZooKeeper's protocol write nodes, and read what their server knows.
final class TreeReads extends Histories {
  private static final int NODES = 3;

  private final TreeClients clients;
  private final AtomicInteger values = new AtomicInteger();

  TreeReads(TreeClients clients, HistoryWriter history) {
    super("zk-reads", "sequential:kv", "", history);
    this.clients = clients;
    clients.create("");
    for (int i = 0; i < NODES; i++) {
      clients.child("r" + i).create("");
    }
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new TreeClients.Client(clients, connection.endpoint()) {
      private long process;

      @Override
      void begun() {
        process = history.newProcess(); // for the order belongs to a session
      }

      @Override
      boolean step(TreeSession session) throws IOException {
        String name = "r" + random.nextInt(NODES);
        String path = clients.child(name).path();
        if (random.nextInt(3) == 0) {
          String value = "v" + values.incrementAndGet();
          history.call(process, "write", List.of(name, value));
          Outcome<Boolean> outcome = session.set(path, value, -1);
          process = history.ended(process, "write", outcome, null);
          if (outcome instanceof Outcome.Unknown) {
            throw new IOException("no answer");
          }
        } else {
          history.call(process, "read", name);
          try {
            history.ok(process, "read", session.get(path).data());
          } catch (IOException e) {
            history.failed(process, "read");
            throw e;
          }
        }
        return true;
      }
    };
  }
}
