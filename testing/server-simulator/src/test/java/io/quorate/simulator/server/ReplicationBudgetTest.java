package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.client.Written;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.CostBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Counts the syncs and peer messages of three servers for a put. The clients ask the servers in
/// turn. Virtual time makes the size of batches independent of the machine.
class ReplicationBudgetTest {
  private static final int MEMBERS = 3;
  private static final int MANY_CLIENTS = 90;
  private static final int PUTS = 900;

  private final List<Outcome<Written>> replies = new ArrayList<>();
  private int sent;
  private long messages;

  @AutoClose
  private final SimulatedCluster cluster =
      new SimulatedCluster(1, MEMBERS, Settings.ORDINARY) {
        @Override
        public List<Observer> observers(EngineName engine) {
          Observer.OnSend counter = (_, _, _) -> messages++;
          return List.of(counter);
        }
      };

  @Test
  void the_puts_of_one_client_are_within_their_budgets() {
    check(1, CostBudget.SYNCS_PER_PUT_OF_ONE_CLIENT, CostBudget.MESSAGES_PER_PUT_OF_ONE_CLIENT);
  }

  @Test
  void the_puts_of_many_clients_share_syncs_and_messages() {
    check(
        MANY_CLIENTS,
        CostBudget.SYNCS_PER_PUT_OF_MANY_CLIENTS,
        CostBudget.MESSAGES_PER_PUT_OF_MANY_CLIENTS);
  }

  private void check(int clients, CostBudget ofSyncs, CostBudget ofMessages) {
    cluster.found();
    long syncsBefore = syncs();
    long messagesBefore = messages;

    for (int i = 0; i < clients; i++) {
      cluster.clientProcess().startThread(this::putInTurn);
    }
    cluster.world.await("all responses", Duration.ofSeconds(60), () -> replies.size() == PUTS);

    assertThat(replies).allMatch(reply -> reply instanceof Outcome.Done);
    assertAll(
        () -> ofSyncs.check((double) (syncs() - syncsBefore) / PUTS),
        () -> ofMessages.check((double) (messages - messagesBefore) / PUTS));
  }

  /// Sends a put, and another one after its response.
  private void putInTurn() {
    while (sent < PUTS) {
      try (EtcdClient client =
          cluster.client(ClientRoute.DIRECT, cluster.server(1 + sent % MEMBERS).life().id())) {
        replies.add(client.put(Bytes.utf8("key-" + sent++), Bytes.utf8("value")));
      }
    }
  }

  private long syncs() {
    return cluster.nodes().stream().mapToLong(node -> node.disk().syncs()).sum();
  }
}
