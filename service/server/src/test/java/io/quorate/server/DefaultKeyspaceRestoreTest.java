package io.quorate.server;

import static io.quorate.server.PlacedCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.Lease;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Session;
import io.quorate.client.Transactions;
import io.quorate.client.Watch;
import io.quorate.client.WatchResult;
import io.quorate.server.cluster.AlarmCommand;
import io.quorate.server.cluster.AlarmList;
import io.quorate.server.recovery.QuorumRecovery;
import io.quorate.server.service.backup.KeyspaceUpload;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What clients and recoveries see after the keyspace `default` has got another group.
@SlowTest
@Timeout(120)
class DefaultKeyspaceRestoreTest {
  private static final String NAME = "default";
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Bytes SAVED = Bytes.utf8("saved");
  private static final Bytes LATER = Bytes.utf8("later");

  @TempDir private Path folder;

  @Test
  void watchers_read_again_sessions_end_and_saved_leases_continue() throws Exception {
    try (PlacedCluster cluster = new PlacedCluster(1, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT);
        Lease saved = client.lease(Duration.ofMinutes(5));
        Session session = Session.open(List.of(cluster.endpoint(0)), TIMEOUT)) {
      saveAndChange(client);
      var _ = session.put(KEY, LATER).orElseThrow();
      long history = client.history();
      try (Lease later = client.lease(Duration.ofSeconds(3));
          Watch watch = client.watch(KeyRange.prefix(KEY))) {
        restore(client);
        assertThat(watch.next()).isInstanceOf(WatchResult.Compacted.class);
        later.lost().get();
      }

      assertThat(client.history()).isNotIn(history, 0L);
      assertThat(client.leases()).containsExactly(saved.id());
      assertThat(saved.isAlive()).isTrue();
      assertThat(session.put(KEY, LATER)).isNotInstanceOf(Outcome.Done.class);
      assertThat(value(client)).isEqualTo(SAVED);
    }
  }

  @Test
  void a_transaction_that_has_read_before_the_restore_reads_again() throws IOException {
    try (PlacedCluster cluster = new PlacedCluster(1, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT);
        Transactions transactions = Transactions.of(List.of(cluster.endpoint(0)), TIMEOUT)) {
      saveAndChange(client);
      var _ =
          transactions
              .run(attempt -> {
                Bytes read = attempt.get(NAME, KEY).orElseThrow();
                if (read.equals(LATER)) {
                  restore(client);
                }
                attempt.put(NAME, KEY, read);
                return true;
              })
              .orElseThrow();
      assertThat(value(client)).isEqualTo(SAVED);
    }
  }

  @Test
  void an_alarm_neither_prevents_a_restore_nor_ends_with_it() throws IOException {
    try (PlacedCluster cluster = new PlacedCluster(1, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      saveAndChange(client);
      cluster.submit(new AlarmCommand(new AlarmList.Alarm(0, AlarmList.Type.NOSPACE), true));
      restore(client);
      assertThat(value(client)).isEqualTo(SAVED);
      assertThat(client.status().hasNoSpace()).isTrue();
    }
  }

  @Test
  void the_probes_of_kubernetes_pass_while_it_is_closed() {
    try (PlacedCluster cluster = new PlacedCluster(1, folder)) {
      try (EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
        var _ =
            client
                .keyspaceAdmin()
                .beginRestore(
                    BeginRestoreRequest.newBuilder().setName(NAME).setReplace(true).build());
      }
      cluster.kill(0);
      cluster.restart(0);

      TestServer server = cluster.server(0);
      for (String page : List.of("/livez", "/readyz", "/health?serializable=true", "/metrics")) {
        server.await(page, () -> server.get(page).statusCode() == 200);
      }
      assertThat(server.get("/health").statusCode()).isEqualTo(503);
      assertThatThrownBy(() -> server.put("k", 1)).hasMessageContaining("is closed until");
    }
  }

  @Test
  void a_survivor_recovers_the_quorum_with_the_restored_keys() throws IOException {
    List<Integer> ports = FreePorts.find(2);
    long revision;
    try (PlacedCluster cluster = new PlacedCluster(ports, folder);
        EtcdClient client = EtcdClient.of(cluster.endpoint(0), TIMEOUT)) {
      saveAndChange(client);
      restore(client);
      revision = client.put(LATER, LATER).orElseThrow().revision();
    }
    try (QuorumRecovery recovery = QuorumRecovery.open(folder.resolve("m0/wal"))) {
      assertThat(recovery.missing()).isEmpty();
      assertThat(recovery.isVoter()).isTrue();
      assertThat(recovery.transactions()).isEmpty();
      recovery.execute(1000);
    }
    try (PlacedCluster alone = new PlacedCluster(ports.subList(0, 1), folder);
        EtcdClient client = EtcdClient.of(alone.endpoint(0), TIMEOUT)) {
      assertThat(value(client)).isEqualTo(SAVED);
      assertThat(client.put(KEY, LATER).orElseThrow().revision()).isGreaterThan(revision + 1000);
    }
  }

  private void saveAndChange(EtcdClient client) throws IOException {
    var _ = client.put(KEY, SAVED).orElseThrow();
    try (OutputStream out = Files.newOutputStream(folder.resolve("saved.db"))) {
      client.backup(out);
    }
    var _ = client.put(KEY, LATER).orElseThrow();
  }

  private void restore(EtcdClient client) {
    try {
      var _ =
          new KeyspaceUpload(client.keyspaceAdmin(), NAME)
              .run(folder.resolve("saved.db"), NAME, true, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Bytes value(EtcdClient client) {
    return client.get(KEY, ReadLevel.LINEARIZABLE).keyValues().getFirst().value();
  }
}
