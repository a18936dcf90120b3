package io.quorate.workloads.testbed;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.ElectionGrpc;
import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadLevel;
import io.quorate.workloads.Setup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Clients acquire locks and win elections through the server's services. They repeat their calls
/// at other members, also while they hold the lock, and give up earlier calls sooner or later, as a
/// client does whose connections break.
///
/// The create revision of a holder's key is its fencing token, and must grow from holder to holder.
final class LockCalls extends TestbedWorkload {
  private static final int LOCKS = 2;

  /// Longer than any run, so that only the client ends the lease.
  private static final long TTL_SECONDS = 3600;

  private static final int REPEAT_MILLIS_MAX = 800;
  private static final int GIVE_UP_MILLIS_MAX = 1500;
  private static final int HOLD_MILLIS_MAX = 300;
  private static final int RETRY_MILLIS_MAX = 300;

  /// The mean number of locks that a client acquires with one lease.
  private static final int LOCKS_PER_LEASE = 3;

  /// With these errors, an earlier attempt has granted or revoked the lease.
  private static final Set<Failure.Reason> REPEATED =
      Set.of(Failure.Reason.ALREADY_EXISTS, Failure.Reason.LEASE_NOT_FOUND);

  /// For each lock, the key of the client that has acquired it and not begun to release it.
  private final Map<String, String> holderKeys = new HashMap<>();

  private final Map<String, Long> lastTokens = new HashMap<>();

  /// A restored cluster may have these leases again, and with them keys in the queues of locks.
  private final List<Long> revokedLeases = new ArrayList<>();

  LockCalls(Setup setup, Testbed testbed, int clients) {
    super(setup, testbed, "one holder at a time", 300);
    Stream.generate(Contender::new).limit(clients).forEach(this::addClient);
    testbed.onNewGeneration(_ -> {
      holderKeys.clear();
      lastTokens.clear();
      revokedLeases.forEach(lease -> setup.process().startThread(() -> revoke(lease)));
    });
  }

  private void revoke(long lease) {
    repeat(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /// Sends a request to one server after another until it succeeds, or has succeeded before.
  private <Q> void repeat(MethodDescriptor<Q, ?> method, Q request) {
    while (sendDirectly("grants and releases", client -> client.call(method, request))
        .filter(failure -> !REPEATED.contains(failure.reason()))
        .isPresent()) {
      pauseUpTo(RETRY_MILLIS_MAX);
    }
  }

  private final class Contender implements Client {
    /// 0 if the client has none.
    private long lease;

    private int leaseGeneration;

    @Override
    public boolean step() {
      if (lease == 0) {
        lease = random.nextLong(1, Long.MAX_VALUE);
        repeat(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setID(lease).setTTL(TTL_SECONDS).build());
        leaseGeneration = testbed.generation();
      }
      Optional<String> key = new Turn(lease, leaseGeneration).acquireAndHold();
      if (key.isEmpty() || oneIn(LOCKS_PER_LEASE) || testbed.haveFaultsEnded()) {
        giveUpLease();
      } else {
        repeat(
            LockGrpc.getUnlockMethod(),
            UnlockRequest.newBuilder().setKey(ByteString.copyFromUtf8(key.get())).build());
      }
      return true;
    }

    /// A call whose member has crashed may have entered the queue after the lock was released. The
    /// clients behind its key wait until the lease ends.
    @Override
    public void close() {
      if (lease != 0) {
        giveUpLease();
      }
    }

    private void giveUpLease() {
      revokedLeases.add(lease);
      revoke(lease);
      lease = 0;
    }
  }

  /// One client's calls for one lock.
  private final class Turn {
    private final String lock = "lock" + random.nextInt(LOCKS);
    private final boolean isElection = random.nextBoolean();
    private final long lease;
    private final int leaseGeneration;

    /// One for each call. Closing a connection gives up its call.
    private final List<EtcdClient> connections = new ArrayList<>();

    /// The client's key in the queue; empty if the client has given up a lease of a former cluster.
    private final CompletableFuture<Optional<String>> acquiredKey = new CompletableFuture<>();

    Turn(long lease, int leaseGeneration) {
      this.lease = lease;
      this.leaseGeneration = leaseGeneration;
    }

    /// Returns the key to release. No call is open then, since it would enter the queue again.
    Optional<String> acquireAndHold() {
      callUntilAcquired();
      Optional<String> key = environment.join(acquiredKey);
      key.ifPresent(this::hold);
      connections.forEach(EtcdClient::close);
      return key;
    }

    private void callUntilAcquired() {
      if (leaseGeneration != testbed.generation() && oneIn(LOCKS_PER_LEASE)) {
        acquiredKey.complete(Optional.empty()); // others may wait for a restored key of the lease
      }
      if (!acquiredKey.isDone()) {
        beginCall();
        long millisMax = random.nextBoolean() ? HOLD_MILLIS_MAX : REPEAT_MILLIS_MAX;
        var _ = after(millisMax, this::callUntilAcquired);
      }
    }

    private void beginCall() {
      EtcdClient connection = testbed.directClient();
      connections.add(connection);
      setup.process().startThread(() -> call(connection));
    }

    private void call(EtcdClient connection) {
      try {
        String key = enterQueue(connection).toStringUtf8();
        countAnswer("locks: OK");
        if (acquiredKey.complete(Optional.of(key))) {
          String holder = holderKeys.put(lock, key);
          testbed.require(
              "LocksExcludeOthers",
              holder == null,
              "%s is held by %s and by %s",
              lock,
              String.valueOf(holder),
              key);
        }
      } catch (EtcdException e) {
        testbed.count("locks: " + e.failure().code());
        if (e.reason() == Failure.Reason.LEASE_NOT_FOUND
            && acquiredKey.complete(Optional.empty())) {
          boolean isReplaced = leaseGeneration != testbed.generation();
          testbed.require("LeasesNeverEndEarly", isReplaced, "lease %d has ended", lease);
        }
      }
    }

    private ByteString enterQueue(EtcdClient connection) {
      ByteString name = ByteString.copyFromUtf8(lock);
      if (isElection) {
        ByteString value = ByteString.copyFromUtf8("v" + lease);
        var request =
            CampaignRequest.newBuilder().setName(name).setLease(lease).setValue(value).build();
        return connection.call(ElectionGrpc.getCampaignMethod(), request).getLeader().getKey();
      }
      var request = LockRequest.newBuilder().setName(name).setLease(lease).build();
      return connection.call(LockGrpc.getLockMethod(), request).getKey();
    }

    private void hold(String key) {
      if (random.nextBoolean()) {
        beginCall(); // as if the connection had broken before the response arrived
      }
      // At once, an earlier call may be just about to get the lock, too.
      long millisMax = random.nextBoolean() ? 1 : GIVE_UP_MILLIS_MAX;
      for (EtcdClient connection : connections) {
        var _ = after(millisMax, connection::close);
      }
      pauseUpTo(HOLD_MILLIS_MAX);
      sendDirectly("reads of locks", client -> checkToken(client, key));
      holderKeys.remove(lock, key);
    }

    private void checkToken(EtcdClient client, String key) {
      Optional<KeyValue> stored = client.get(Bytes.utf8(key), ReadLevel.LINEARIZABLE).first();
      if (key.equals(holderKeys.get(lock))) {
        testbed.require("HeldLocksAreKept", stored.isPresent(), "%s has lost its lock", key);
        long token = stored.orElseThrow().createRevision();
        long last = lastTokens.getOrDefault(lock, 0L);
        testbed.require(
            "FencingTokensGrow", token > last, "%s has the token %d after %d", key, token, last);
        lastTokens.put(lock, token);
      }
    }
  }
}
