package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.Deleted;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaderWatch;
import io.quorate.client.Leadership;
import io.quorate.client.Lock;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Watch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Locks and elections of the client, at a real server.
@Timeout(60)
class ClientLockTest {
  private static final Bytes NAME = Bytes.utf8("printer");
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Duration TTL = Duration.ofSeconds(10);

  /// Its renewals are too rare to matter for a test.
  private static final Duration LONG = Duration.ofMinutes(10);

  private static final Duration SOON = Duration.ofSeconds(20);

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final EtcdClient client = SERVER.client();
  private final ManagedChannel channel =
      ManagedChannelBuilder.forAddress("127.0.0.1", SERVER.uri().getPort()).usePlaintext().build();

  @AfterEach
  void reset() {
    channel.shutdownNow();
    SERVER.reset();
  }

  @Test
  void a_lock_passes_from_one_client_to_the_next_in_the_order_of_their_tokens() throws Exception {
    Lock first = client.lock(NAME, TTL);
    CompletableFuture<Lock> second = enqueue(1);
    CompletableFuture<Lock> third = enqueue(2);
    first.close();
    Lock next = second.get();
    assertThat(third).isNotDone();
    assertThat(first.isHeld()).isFalse();
    next.close();
    assertThat(next.fencingToken())
        .isGreaterThan(first.fencingToken())
        .isLessThan(third.get().fencingToken());
    third.get().close();
  }

  @Test
  void a_client_that_gives_up_leaves_the_queue() throws Exception {
    Lock held = client.lock(NAME, TTL);
    CompletableFuture<Lock> second = enqueue(1);
    CompletableFuture<Lock> third = enqueue(2);
    second.cancel(false);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> client.lock(NAME, TTL)).isInstanceOf(InterruptedException.class);
    awaitQueue(2);
    held.close();
    third.get().close();
  }

  @Test
  void a_client_leaves_the_queue_however_the_program_completes_its_future() throws Exception {
    try (Lock _ = client.lock(NAME, TTL)) {
      assertThat(enqueue(1).completeOnTimeout(null, 1, TimeUnit.MILLISECONDS).get()).isNull();
      awaitQueue(1);
      assertThat(enqueue(1).completeAsync(() -> null).get()).isNull();
      awaitQueue(1);
      CompletableFuture<Leadership> candidate = client.campaignAsync(NAME, KEY, TTL);
      awaitQueue(2);
      candidate.complete(null);
      awaitQueue(1);
    }
  }

  @Test
  void try_lock_takes_a_free_lock_at_once_and_gives_up_on_a_held_one() throws Exception {
    try (Lock _ = client.tryLock(NAME, TTL, Duration.ZERO).orElseThrow()) {
      assertThat(client.tryLock(NAME, TTL, Duration.ZERO)).isEmpty();
      assertThat(client.tryLock(NAME, TTL, Duration.ofMillis(50))).isEmpty();
      assertThat(client.getPrefix(NAME, ReadLevel.LINEARIZABLE).keyValues())
          .as("the others have left")
          .hasSize(1);
    }
  }

  @Test
  void a_waiting_client_keeps_its_place_while_the_server_restarts() throws Exception {
    Lock held = client.lock(NAME, TTL);
    CompletableFuture<Lock> second = enqueue(1);
    QuorateNode node = SERVER.nodes().getFirst();
    node.kill();
    node.start();
    CompletableFuture<Lock> third = enqueue(2);
    assertThat(held.isHeld()).isTrue();
    held.close();
    second.get().close();
    third.get().close();
  }

  @Test
  void writes_are_executed_only_while_the_lock_is_held() throws Exception {
    Lock lock = client.lock(NAME, TTL);
    assertThat(lock.put(KEY, KEY)).isInstanceOf(Outcome.Done.class);
    assertThat(lock.delete(KEY)).isInstanceOf(Outcome.Done.class);
    assertThat(lock.txn(putTwo())).isInstanceOf(Outcome.Done.class);
    assertThat(lock.isHeld()).isTrue();

    revokeLease(lock);
    assertThat(lock.put(KEY, Bytes.utf8("late")))
        .asString()
        .contains("the client does not hold the lock any more");
    assertThat(lock.lost()).succeedsWithin(SOON);
    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.delete(KEY)).isInstanceOf(Outcome.Failed.class);
    assertThat(lock.txn(putTwo())).isInstanceOf(Outcome.Failed.class);
    assertThat(client.get(KEY, ReadLevel.LINEARIZABLE).first().orElseThrow().value())
        .isEqualTo(KEY);
  }

  @Test
  void a_lock_is_lost_when_somebody_deletes_its_key() throws Exception {
    Lock lock = client.lock(NAME, LONG);
    assertThat(client.delete(lock.key())).isInstanceOf(Outcome.Done.class);
    assertThat(lock.lost()).succeedsWithin(SOON);
    assertThat(lock.isHeld()).isFalse();
    client.lock(NAME, TTL).close();
  }

  @Test
  void a_leadership_is_lost_when_somebody_replaces_its_key() throws Exception {
    Leadership leadership = client.campaign(NAME, KEY, LONG);
    for (int i = 0; i < 3; i++) {
      assertThat(leadership.proclaim(KEY)).isInstanceOf(Outcome.Done.class);
    }
    assertThat(leadership.isHeld()).isTrue();
    assertThat(client.delete(leadership.key())).isInstanceOf(Outcome.Done.class);
    assertThat(client.put(leadership.key(), KEY)).isInstanceOf(Outcome.Done.class);
    assertThat(leadership.lost()).succeedsWithin(SOON);
    assertThat(leadership.isHeld()).isFalse();
  }

  @Test
  void a_lock_is_lost_with_its_keyspace() throws Exception {
    client.createKeyspace("locks");
    EtcdClient inKeyspace = client.inKeyspace("locks");
    Lock lock = inKeyspace.lock(NAME, LONG);
    try (LeaderWatch observer = inKeyspace.watchLeader(NAME)) {
      assertThat(observer.next()).isPresent();
      CompletableFuture<?> next = observer.nextAsync();
      client.dropKeyspace("locks");
      assertThat(next).failsWithin(SOON);
      assertThat(lock.lost()).succeedsWithin(SOON);
      client.createKeyspace("locks");
      assertThat(observer.next()).isEmpty();
      Leadership leadership = inKeyspace.campaign(NAME, KEY, TTL);
      assertThat(value(observer)).contains(KEY.toUtf8());
      leadership.close();
    }
  }

  private static TxnRequest putTwo() {
    ByteString key = ByteString.copyFromUtf8(KEY.toUtf8());
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(key);
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  @Test
  void a_guarded_txn_returns_its_own_response() throws Exception {
    try (Lock lock = client.lock(NAME, TTL)) {
      Outcome<TxnResponse> outcome = lock.txn(putTwo());
      assertThat(((Outcome.Done<TxnResponse>) outcome).value())
          .matches(TxnResponse::getSucceeded)
          .matches(response -> response.getResponses(0).hasResponsePut())
          .matches(response -> response.getHeader().getRevision() > lock.fencingToken());
      assertThat(lock.delete(KEY))
          .isInstanceOfSatisfying(
              Outcome.Done.class, done -> assertThat(((Deleted) done.value()).count()).isOne());
    }
  }

  @Test
  void clients_of_the_lock_service_wait_in_the_same_queue() throws Exception {
    var service = LockGrpc.newFutureStub(channel);
    ByteString name = ByteString.copyFromUtf8(NAME.toUtf8());
    Lock first = client.lock(NAME, TTL);
    var second = service.lock(LockRequest.newBuilder().setName(name).build());
    awaitQueue(2);
    CompletableFuture<Lock> third = enqueue(2);
    first.close();
    LockResponse held = second.get(20, TimeUnit.SECONDS);
    assertThat(third).isNotDone();
    service.unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build()).get();
    third.get().close();
  }

  @Test
  void a_leader_proclaims_values_until_it_resigns() throws Exception {
    Leadership ada = client.campaign(NAME, Bytes.utf8("ada"), TTL);
    var bob = client.campaignAsync(NAME, Bytes.utf8("bob"), TTL);
    awaitQueue(2);
    assertThat(leader()).isEqualTo("ada");
    assertThat(ada.proclaim(Bytes.utf8("ada 2"))).isInstanceOf(Outcome.Done.class);
    assertThat(leader()).isEqualTo("ada 2");
    assertThat(bob).isNotDone();
    ada.close();
    try (Leadership next = bob.get()) {
      assertThat(leader()).isEqualTo("bob");
      assertThat(client.leader(NAME).map(KeyValue::createRevision)).contains(next.fencingToken());
      assertThat(ada.proclaim(Bytes.utf8("ada 3"))).isInstanceOf(Outcome.Failed.class);
    }
    assertThat(client.leader(NAME)).isEmpty();
  }

  @Test
  void an_observer_learns_each_new_leader_once() throws Exception {
    CompletableFuture<?> unanswered;
    try (LeaderWatch observer = client.watchLeader(NAME)) {
      assertThat(observer.next()).isEmpty();
      CompletableFuture<?> abandoned = observer.nextAsync();
      abandoned.cancel(false);
      Leadership ada = client.campaign(NAME, Bytes.utf8("ada"), TTL);
      assertThat(value(observer)).contains("ada");
      var bob = client.campaignAsync(NAME, Bytes.utf8("bob"), TTL);
      awaitQueue(2);
      assertThat(ada.proclaim(Bytes.utf8("ada 2"))).isInstanceOf(Outcome.Done.class);
      assertThat(value(observer)).contains("ada 2"); // and not that somebody else waits
      ada.close();
      assertThat(value(observer)).contains("bob");
      bob.get().close();
      assertThat(observer.next()).isEmpty();
      unanswered = observer.nextAsync();
    }
    assertThat(unanswered)
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(EtcdException.class);
  }

  /// Candidates may come and go for weeks while the leader stays.
  @Test
  void an_observer_that_waits_does_not_remember_other_candidates() throws Exception {
    try (LeaderWatch observer = client.watchLeader(NAME)) {
      Leadership ada = client.campaign(NAME, Bytes.utf8("ada"), TTL);
      assertThat(value(observer)).contains("ada");
      CompletableFuture<?> waiting = observer.nextAsync();
      for (int i = 0; i < 50; i++) {
        var _ = client.put(Bytes.utf8("printer/other"), Bytes.EMPTY);
        assertThat(leader()).isEqualTo("ada");
      }
      assertThat(waiting).isNotDone();
      assertThat(waiting.getNumberOfDependents()).isLessThan(5);
      ada.close();
      assertThat(waiting).succeedsWithin(SOON);
    }
  }

  @Test
  void ordinary_keys_below_the_name_neither_hold_a_lock_nor_hide_its_holder() throws Exception {
    client.put(Bytes.utf8("printer/model"), KEY).orElseThrow();
    assertThat(client.leader(NAME)).isEmpty();
    CompletableFuture<Lock> next;
    try (Lock held = client.tryLock(NAME, LONG, Duration.ZERO).orElseThrow()) {
      for (int i = 0; i < 40; i++) {
        held.put(Bytes.utf8("printer/job" + i), KEY).orElseThrow();
      }
      assertThat(client.leader(NAME).orElseThrow().key()).isEqualTo(held.key());
      assertThat(client.tryLock(NAME, LONG, Duration.ZERO)).isEmpty();
      next = client.lockAsync(NAME, LONG);
    }
    try (Lock held = next.get()) {
      assertThat(client.leader(NAME).orElseThrow().key()).isEqualTo(held.key());
    }
  }

  @Test
  void a_holder_whose_key_has_lost_its_lease_is_not_skipped() throws Exception {
    try (Lock held = client.lock(NAME, LONG)) {
      client.put(held.key(), KEY).orElseThrow();
      assertThat(client.tryLock(NAME, LONG, Duration.ZERO)).isEmpty();
    }
  }

  private static Optional<String> value(LeaderWatch observer) throws InterruptedException {
    return observer.next().map(leader -> leader.value().toUtf8());
  }

  private String leader() {
    return client.leader(NAME).orElseThrow().value().toUtf8();
  }

  /// Waits for the lock behind this number of clients.
  private CompletableFuture<Lock> enqueue(int before) throws InterruptedException {
    CompletableFuture<Lock> waiting = client.lockAsync(NAME, TTL);
    awaitQueue(before + 1);
    return waiting;
  }

  private void awaitQueue(long length) throws InterruptedException {
    KeyRange queue = KeyRange.prefix(Bytes.utf8("printer/"));
    try (Watch watch = client.watch(queue)) {
      while (client.getPrefix(queue.first(), ReadLevel.LINEARIZABLE).count() != length) {
        watch.next();
      }
    }
  }

  /// As if the holder had been paused for longer than its lease.
  private void revokeLease(Lock lock) {
    long lease = client.get(lock.key(), ReadLevel.LINEARIZABLE).first().orElseThrow().lease();
    var _ =
        LeaseGrpc.newBlockingStub(channel)
            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }
}
