package io.quorate.verify;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.RangeRequest;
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

/// One lease gets so many keys that its end changes more pages than a server may hold. The servers
/// must accept the keys, and delete all of them when the lease ends.
final class MemoryFault {
  private static final String KEYSPACE = "verify-memory";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final long LEASE = 1;

  private static final int KEY_BYTES = 4000;
  private static final int KEYS_PER_TXN = 100;
  private static final int KEYS = 6000;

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
    repeat(nodes, "the keys to be accepted", client -> fill(client.inKeyspace(KEYSPACE)));
    return new Happening(
        "a lease has more keys than fit into the memory for pages",
        false,
        () ->
            repeat(nodes, "the keys to be deleted", client -> empty(client.inKeyspace(KEYSPACE))));
  }

  /// Whether the keyspace has all keys.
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
    while (count(keyspace) < KEYS) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int i = 0; i < KEYS_PER_TXN; i++) {
        byte[] key = new byte[KEY_BYTES];
        ThreadLocalRandom.current().nextBytes(key);
        puts.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFrom(key))
            .setLease(LEASE);
      }
      if (!(keyspace.txn(puts.build()) instanceof Outcome.Done<?>)) {
        return false;
      }
    }
    return true;
  }

  private static long count(EtcdClient keyspace) {
    ByteString all = ByteString.copyFrom(new byte[1]);
    RangeRequest request =
        RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setCountOnly(true).build();
    return keyspace.call(KVGrpc.getRangeMethod(), request).getCount();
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
    return count(keyspace) == 0
        && !(keyspace.compactPhysically(revision) instanceof Outcome.Unknown<?>);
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
