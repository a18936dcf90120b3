package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.callback.CallerFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class CallerFutureTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @Test
  void callbacks_that_wait_hold_up_nobody() {
    CompletableFuture<Integer> second = new CompletableFuture<>();
    List<CompletableFuture<Integer>> waiting = new ArrayList<>();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    for (int i = 0; i < 50; i++) {
      waiting.add(
          CallerFuture.of(CallerFuture.THREADS, first)
              .thenApply(one -> one + CallerFuture.of(CallerFuture.THREADS, second).join()));
    }
    first.complete(1); // would not return if it ran a callback
    second.complete(2);
    assertThat(waiting).allSatisfy(each -> assertThat(each.join()).isEqualTo(3));
  }

  /// The pool does not see that they wait.
  @Test
  void callbacks_that_wait_for_another_thing_than_a_future_hold_up_nobody() {
    CompletableFuture<Integer> first = new CompletableFuture<>();
    CompletableFuture<Integer> second = new CompletableFuture<>();
    CountDownLatch ended = new CountDownLatch(50);
    for (int i = 0; i < 50; i++) {
      var outer =
          CallerFuture.of(CallerFuture.THREADS, first)
              .thenRun(() -> {
                CountDownLatch latch = new CountDownLatch(1);
                var inner = CallerFuture.of(CallerFuture.THREADS, second).thenRun(latch::countDown);
                assertThat(inner).isNotNull();
                awaitUninterruptibly(latch);
                ended.countDown();
              });
      assertThat(outer).isNotNull();
    }
    first.complete(1);
    second.complete(2);
    awaitUninterruptibly(ended);
  }

  /// Some callbacks end all the time, but too few.
  @Test
  void callbacks_that_wait_hold_up_nobody_while_one_thread_proceeds() {
    CountDownLatch end = new CountDownLatch(1);
    for (int i = 0; i < 7; i++) {
      assertThat(callback(() -> awaitUninterruptibly(end))).isNotNull();
    }
    List<CompletableFuture<Void>> slow = new ArrayList<>();
    long begun = System.nanoTime();
    for (int i = 0; i < 2000; i++) {
      slow.add(callback(() -> LockSupport.parkNanos(10_000_000)));
    }
    slow.forEach(CompletableFuture::join);
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(10));
    end.countDown();
  }

  /// Runs this when a request is answered, which is now.
  private static CompletableFuture<Void> callback(Runnable work) {
    CompletableFuture<Integer> request = new CompletableFuture<>();
    CompletableFuture<Void> end = CallerFuture.of(CallerFuture.THREADS, request).thenRun(work);
    request.complete(1);
    return end;
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void a_result_reaches_the_caller_or_the_caller_gives_up() {
    CallerFuture<Integer> given = new CallerFuture<>(CallerFuture.THREADS);
    assertThat(given.complete(1)).isTrue();
    assertThat(given.cancel(false)).isFalse();
    assertThat(given.join()).isEqualTo(1);
    CallerFuture<Integer> cancelled = new CallerFuture<>(CallerFuture.THREADS);
    assertThat(cancelled.cancel(false)).isTrue();
    assertThat(cancelled.complete(1)).isFalse();
    assertThat(cancelled).isCancelled();
  }

  /// The request cannot be cancelled any more, but the program does not get its result.
  @Test
  void a_result_that_does_not_reach_the_caller_is_closed() {
    CompletableFuture<Integer> request =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterruptIfRunning) {
            return !complete(1);
          }
        };
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    CallerFuture.of(CallerFuture.THREADS, request, closed::complete).complete(2);
    assertThat(closed.join()).isEqualTo(1);
  }

  @Test
  void a_request_is_cancelled_with_the_future_of_its_caller() {
    CompletableFuture<Integer> request = new CompletableFuture<>();
    assertThat(CallerFuture.of(CallerFuture.THREADS, request).cancel(false)).isTrue();
    assertThat(request).isCancelled();
  }

  /// The node never answers, so no future has ended.
  @Test
  void all_asynchronous_requests_return_such_a_future() throws IOException {
    FakeNode silent = new FakeNode();
    silent.keepSilent();
    EtcdClient client =
        new EtcdClient(
            new Nodes(List.of(new Endpoint("node", 1)), List.of(silent.connection())),
            Duration.ofSeconds(10));
    assertThat(
            List.of(
                client.putAsync(KEY, KEY),
                client.getAsync(KEY, ReadLevel.LINEARIZABLE),
                client.watchAsync(KeyRange.key(KEY), WatchOptions.DEFAULT),
                client.lockAsync(KEY, Duration.ofSeconds(1)),
                client.campaignAsync(KEY, KEY, Duration.ofSeconds(1)),
                client.callAsync(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance())))
        .allSatisfy(each -> assertThat(each).isInstanceOf(CallerFuture.class));
    client.close();
    silent.close();
  }
}
