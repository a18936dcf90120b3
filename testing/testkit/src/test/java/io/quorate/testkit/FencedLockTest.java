package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.FencedLock;
import io.quorate.client.ReadLevel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The client's lock behind Java's interface, at a real server.
@Timeout(60)
class FencedLockTest {
  private static final String NAME = "printer";
  private static final Duration TTL = Duration.ofMinutes(1);

  @RegisterExtension static final QuorateServer SERVER = QuorateServer.start();

  private final EtcdClient client = SERVER.client();
  private final FencedLock lock = client.javaLock(NAME, TTL);
  private final FencedLock rival = client.javaLock(NAME, TTL);

  @AfterEach
  void reset() {
    SERVER.reset();
  }

  @Test
  void it_is_released_by_the_last_unlock_and_the_next_holder_has_a_higher_token() {
    lock.lock();
    long token = lock.fencingToken();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.fencingToken()).isEqualTo(token);
    lock.unlock();
    assertThat(rival.tryLock()).isFalse();
    lock.unlock();
    assertThat(rival.tryLock()).isTrue();
    assertThat(rival.fencingToken()).isGreaterThan(token);
    rival.unlock();
    assertThat(places()).isZero();
  }

  @Test
  void it_belongs_to_the_thread_that_has_acquired_it() {
    lock.lock();
    CompletableFuture.runAsync(
            () -> {
              assertThat(lock.tryLock()).isFalse();
              assertThat(lock.isHeldByCurrentThread()).isFalse();
              assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
              assertThatThrownBy(lock::fencingToken)
                  .isInstanceOf(IllegalMonitorStateException.class);
            })
        .join();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    lock.unlock();
  }

  @Test
  void nothing_stays_queued_after_a_timeout() throws Exception {
    rival.lock();
    assertThat(lock.tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
    assertThat(lock.tryLock(-1, TimeUnit.DAYS)).isFalse();
    while (places() > 1) { // a slow server may confirm only after tryLock has ended
      Thread.sleep(10);
    }
    assertThat(places()).isOne();
    rival.unlock();
    assertThat(lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
    lock.unlock();
    assertThat(places()).isZero();
  }

  @Test
  void nothing_stays_queued_after_an_interrupt() throws Exception {
    rival.lock();
    FutureTask<Boolean> waiting =
        new FutureTask<>(() -> {
          lock.lockInterruptibly();
          return true;
        });
    interruptWhenQueued(waiting);
    assertThatThrownBy(waiting::get).hasCauseInstanceOf(InterruptedException.class);
    assertThat(places()).isOne();
    rival.unlock();
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void lock_waits_on_after_an_interrupt_and_keeps_the_flag() throws Exception {
    rival.lock();
    FutureTask<Boolean> waiting =
        new FutureTask<>(() -> {
          lock.lock();
          lock.unlock();
          return Thread.interrupted();
        });
    interruptWhenQueued(waiting);
    rival.unlock();
    assertThat(waiting.get()).isTrue();
    assertThat(places()).isZero();
  }

  @Test
  void a_lost_lock_refuses_reentry_and_unlock_and_can_then_be_acquired_again() throws Exception {
    lock.lock();
    long lease = client.leader(Bytes.utf8(NAME)).orElseThrow().lease();
    client.call(
        LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease).build());
    while (lock.isHeldByCurrentThread()) {
      Thread.sleep(10);
    }
    assertThatThrownBy(lock::lock).isInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("lost");
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void it_has_no_conditions_and_needs_a_positive_time() {
    assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    assertThatThrownBy(() -> client.javaLock(NAME, Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private void interruptWhenQueued(Runnable waiter) throws InterruptedException {
    Thread thread = new Thread(waiter);
    thread.start();
    while (places() < 2) {
      Thread.sleep(10);
    }
    thread.interrupt();
  }

  private long places() {
    return client.getPrefix(Bytes.utf8(NAME), ReadLevel.LINEARIZABLE).count();
  }
}
