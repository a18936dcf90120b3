package io.quorate.verify;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.AlarmMember;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyspaceSettings;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import io.quorate.workloads.Happening;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/// Keys fill the memory of all servers. Then the remedy of the manual must work: delete, compact,
/// disarm.
final class MemoryFault {
  private static final String KEYSPACE = "verify-memory";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /// Only keys with a lease stay in memory.
  private static final long LEASE = 1;

  private static final int KEY_BYTES = 4000;
  private static final int KEYS_PER_TXN = 100;

  private MemoryFault() {}

  static Happening begin(FaultTarget target) {
    List<ServerProcess> nodes = target.cluster().nodes();
    repeat(
        nodes,
        "a keyspace to fill",
        client -> {
          if (client.keyspaces().stream().noneMatch(each -> each.name().equals(KEYSPACE))) {
            var _ = client.createKeyspace(KEYSPACE, KeyspaceSettings.DEFAULT.withQuotaBytes(-1));
          }
          return true;
        });
    repeat(nodes, "the memory to be full", client -> fill(client.inKeyspace(KEYSPACE)));
    return new Happening(
        "keys fill the memory",
        false,
        () -> {
          repeat(nodes, "the keys to be deleted", client -> empty(client.inKeyspace(KEYSPACE)));
          // A member that is still full would raise the alarm again.
          for (ServerProcess node : nodes) {
            repeat(
                List.of(node),
                "room at " + node.name(),
                client ->
                    client.inKeyspace(KEYSPACE).put(Bytes.utf8("k"), Bytes.wrap(new byte[1 << 20]))
                        instanceof Outcome.Done<?>);
          }
          repeat(nodes, "the alarms to end", MemoryFault::disarm);
        });
  }

  /// Whether the servers refuse more.
  private static boolean fill(EtcdClient keyspace) {
    if (!hasLease(keyspace)) {
      var _ =
          keyspace.call(
              LeaseGrpc.getLeaseGrantMethod(),
              LeaseGrantRequest.newBuilder()
                  .setID(LEASE)
                  .setTTL(Duration.ofHours(1).toSeconds())
                  .build());
    }
    while (true) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int i = 0; i < KEYS_PER_TXN; i++) {
        byte[] key = new byte[KEY_BYTES];
        ThreadLocalRandom.current().nextBytes(key);
        puts.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFrom(key))
            .setLease(LEASE);
      }
      Outcome<?> outcome = keyspace.txn(puts.build());
      if (!(outcome instanceof Outcome.Done<?>)) {
        return outcome instanceof Outcome.Failed<?>(var failure)
            && failure.message().contains("space exceeded");
      }
    }
  }

  private static boolean hasLease(EtcdClient keyspace) {
    return keyspace
            .call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
            .getLeasesCount()
        > 0;
  }

  private static boolean empty(EtcdClient keyspace) {
    if (hasLease(keyspace)) {
      var _ =
          keyspace.call(
              LeaseGrpc.getLeaseRevokeMethod(),
              LeaseRevokeRequest.newBuilder().setID(LEASE).build());
    }
    long revision = keyspace.get(Bytes.utf8("k"), ReadLevel.LINEARIZABLE).revision();
    return !(keyspace.compactPhysically(revision) instanceof Outcome.Unknown<?>);
  }

  /// Whether there was no alarm left.
  private static boolean disarm(EtcdClient client) {
    List<AlarmMember> alarms =
        client
            .call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
            .getAlarmsList();
    for (AlarmMember alarm : alarms) {
      var _ =
          client.call(
              MaintenanceGrpc.getAlarmMethod(),
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                  .setMemberID(alarm.getMemberID())
                  .setAlarm(alarm.getAlarm())
                  .build());
    }
    return alarms.isEmpty();
  }

  private static void repeat(List<ServerProcess> nodes, String what, Predicate<EtcdClient> step) {
    try (EtcdClient client =
        EtcdClient.of(nodes.stream().map(ServerProcess::endpoint).toList(), TIMEOUT)) {
      var _ =
          LocalCluster.await(
              what,
              () -> {
                try {
                  return Optional.of(client).filter(step);
                } catch (EtcdException _) {
                  return Optional.empty();
                }
              });
    }
  }
}
