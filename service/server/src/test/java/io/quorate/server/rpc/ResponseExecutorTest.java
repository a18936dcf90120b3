package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.memory.MemoryBudget;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Answers have at most 1 MiB, and the budget for answers that are being built is 0.5 MiB.
@Timeout(20)
class ResponseExecutorTest {
  private static final int BYTES_MAX = 1 << 20;

  private final ResponseExecutor answers =
      new ResponseExecutor(
          new WorkerThreads(
              Runnable::run,
              Runnable::run,
              Runnable::run,
              Runnable::run,
              Runnable::run,
              new MemoryBudget(BYTES_MAX / 2, ResponseExecutorTest::onAnotherThread, Runnable::run),
              Runnable::run,
              Runnable::run),
          new RequestLimits(128, BYTES_MAX, BYTES_MAX));
  private final CompletableFuture<String> released = new CompletableFuture<>();

  @AfterEach
  void release() {
    released.complete("built");
  }

  private static void onAnotherThread(Runnable task) {
    var _ = Thread.ofPlatform().daemon(true).start(task);
  }

  private static class Call implements Reply<String> {
    private final CompletableFuture<String> end = new CompletableFuture<>();
    private volatile boolean abandoned;

    @Override
    public void answer(String answer) {
      end.complete(answer);
    }

    @Override
    public void fail(Status status) {
      end.complete(status.getCode().name());
    }

    @Override
    public boolean isAbandoned() {
      return abandoned;
    }
  }

  private static KvResponse.Range found(int bytes) {
    KeyValue kv = new KeyValue(Bytes.utf8("key"), Bytes.wrap(new byte[bytes]), 2, 2, 1, 0);
    return new KvResponse.Range(2, List.of(kv), false, 1);
  }

  private void readLong(KvResponse.Range found, Call call, Supplier<String> answer) {
    Runnable again = () -> answers.readLong(found, call, answer, Optional.empty(), () -> {});
    answers.readLong(
        found, call, answer, Optional.of(bytes -> answers.repeat(again, bytes, call)), () -> {});
  }

  /// Starts two reads that answer at the same time. Returns the first when its answer is being
  /// built.
  private Call buildLarge() throws Exception {
    Call call = new Call();
    CompletableFuture<?> begun = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon(true)
        .start(() ->
            readLong(
                found(800_000),
                call,
                () -> {
                  begun.complete(null);
                  return released.join();
                }));
    begun.get(10, TimeUnit.SECONDS);
    return call;
  }

  /// Returns when the thread waits for memory or has ended.
  private Thread answerMeanwhile(Call call) throws Exception {
    Thread thread =
        Thread.ofPlatform()
            .daemon(true)
            .start(() -> readLong(found(100_000), call, () -> "built later"));
    while (thread.getState() != Thread.State.WAITING && thread.isAlive()) {
      Thread.sleep(1);
    }
    return thread;
  }

  @Test
  void the_answer_to_a_long_read_waits_for_memory() throws Exception {
    Call first = buildLarge();
    Call second = new Call();
    Thread answering = answerMeanwhile(second);
    assertThat(second.end).isNotDone();
    released.complete("built");
    answering.join();
    assertThat(first.end).succeedsWithin(10, TimeUnit.SECONDS).isEqualTo("built");
    assertThat(second.end).isCompletedWithValue("built later");
  }

  @Test
  void a_large_answer_to_a_write_waits_for_memory() throws Exception {
    var _ = buildLarge();
    Call write = new Call();
    answers.written(found(100_000), write, () -> "built later");
    assertThat(write.end).isNotDone();
    released.complete("built");
    assertThat(write.end).succeedsWithin(10, TimeUnit.SECONDS).isEqualTo("built later");
  }

  @Test
  void the_encoded_form_of_an_answer_counts() {
    Call call =
        new Call() {
          @Override
          public long bytesToAnswer(long messageBytes) {
            return 2 * messageBytes;
          }
        };
    readLong(found(800_000), call, () -> "built");
    assertThat(call.end).isCompletedWithValue("RESOURCE_EXHAUSTED");
  }

  @Test
  void the_answer_to_a_cancelled_call_is_not_built() throws Exception {
    var _ = buildLarge();
    Call second = new Call();
    Thread answering = answerMeanwhile(second);
    second.abandoned = true;
    released.complete("built");
    answering.join();
    assertThat(second.end).isNotDone();
  }

  @Test
  void small_answers_do_not_wait_and_too_large_ones_are_refused() throws Exception {
    var _ = buildLarge();
    Call small = new Call();
    readLong(found(1000), small, () -> "built");
    assertThat(small.end).isCompletedWithValue("built");
    Call large = new Call();
    readLong(found(BYTES_MAX), large, () -> "built");
    assertThat(large.end).isCompletedWithValue("RESOURCE_EXHAUSTED");
  }

  @Test
  void reads_that_wait_for_memory_leave_their_thread_to_others() throws Exception {
    var _ = buildLarge();
    Call second = new Call();
    AtomicLong repeated = new AtomicLong();
    answers.readLong(found(100_000), second, () -> "built", Optional.of(repeated::set), () -> {});
    assertThat(repeated).hasPositiveValue();
    assertThat(second.end).isNotDone();
  }
}
