package io.quorate.workloads.testbed;

import io.quorate.client.KeyspaceEngine;
import io.quorate.client.KeyspaceSettings;
import io.quorate.workloads.Setup;
import java.util.List;

/// Creates and drops a keyspace repeatedly, always with the same name. Other workloads use it.
final class KeyspaceChurn extends TestbedWorkload {
  static final String KEYSPACE = "a";

  private static final List<KeyspaceSettings> SETTINGS =
      List.of(
          KeyspaceSettings.DEFAULT,
          KeyspaceSettings.DEFAULT.withEngine(KeyspaceEngine.RAFT),
          KeyspaceSettings.DEFAULT.withEngine(KeyspaceEngine.MULTI_PAXOS));

  KeyspaceChurn(Setup setup, Testbed testbed) {
    super(setup, testbed, "every request ends", 800);
    addClients(1, () -> this::step);
  }

  private void step() {
    if (random.nextInt(5) < 3) {
      KeyspaceSettings settings = SETTINGS.get(random.nextInt(SETTINGS.size()));
      sendDirectly("creations", client -> client.createKeyspace(KEYSPACE, settings));
    } else {
      sendDirectly("drops", client -> client.dropKeyspace(KEYSPACE));
    }
  }
}
