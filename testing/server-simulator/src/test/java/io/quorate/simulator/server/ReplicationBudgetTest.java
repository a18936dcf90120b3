package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.grpc.Metadata;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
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

  private final List<Reply<Long>> replies = new ArrayList<>();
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
      putNext();
    }
    cluster.world.await("all responses", Duration.ofSeconds(60), () -> replies.size() == PUTS);

    assertThat(replies).allMatch(reply -> reply.status().isOk());
    assertAll(
        () -> ofSyncs.check((double) (syncs() - syncsBefore) / PUTS),
        () -> ofMessages.check((double) (messages - messagesBefore) / PUTS));
  }

  /// Sends a put, and another one after its response.
  private void putNext() {
    if (sent == PUTS) {
      return;
    }
    SimulatedServer server = cluster.server(1 + sent % MEMBERS);
    Request<Long> put = Request.put("key-" + sent++, "value");
    server.execute(() ->
        server
            .services()
            .call(
                put,
                new Metadata(),
                reply -> {
                  replies.add(reply);
                  putNext();
                }));
  }

  private long syncs() {
    return cluster.nodes().stream().mapToLong(node -> node.disk().syncs()).sum();
  }
}
