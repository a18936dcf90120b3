package io.quorate.verify;

import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.workloads.Histories;
import io.quorate.workloads.HistoryWriter;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/// Clients of ZooKeeper's protocol count with a node: they write the next number if its version is
/// still the one that they have read.
final class TreeWrites extends Histories {
  private final TreeClients clients;

  TreeWrites(TreeClients clients, HistoryWriter history) {
    super("zk-writes", "linearizable:cas-register", 0L, history);
    this.clients = clients;
    clients.create("0");
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new TreeClients.Client(clients, connection.endpoint()) {
      private long process = history.newProcess();

      @Override
      boolean step(TreeSession session) throws IOException {
        TreeSession.Node found = session.get(clients.path());
        int before = Integer.parseInt(found.data());
        List<Integer> change = List.of(before, before + 1);
        history.call(process, "cas", change);
        Outcome<Boolean> outcome =
            session.set(clients.path(), String.valueOf(before + 1), found.version());
        process = history.ended(process, "cas", outcome, change);
        if (outcome instanceof Outcome.Unknown) {
          throw new IOException("no answer");
        }
        return true;
      }
    };
  }
}
