package io.quorate.server.base.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkerThreadsTest {
  private static final int CORES = 4;
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final DefaultEventExecutorGroup clients = new DefaultEventExecutorGroup(1);
  private final WorkerThreads workers = WorkerThreads.start(CORES, new Account(1), clients);
  private final CompletableFuture<?> released = new CompletableFuture<>();

  @AfterEach
  void stop() {
    released.complete(null);
    workers.close();
    var _ = clients.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static final class Call implements Reply<String> {
    private final CompletableFuture<String> end = new CompletableFuture<>();

    @Override
    public void answer(String answer) {
      end.complete(answer);
    }

    @Override
    public void fail(Status status) {
      throw status.asRuntimeException();
    }
  }

  @Test
  void short_reads_do_not_wait_for_reads_of_many_keys() {
    KvStore store = new KvStore();
    for (int i = 0; i < 10_000; i++) {
      var _ = store.apply(new Command.Put(Bytes.utf8("%04d".formatted(i)), Bytes.EMPTY));
    }
    occupy(workers.longReads(), WorkerThreads.readers(CORES));
    Call all = new Call();
    workers.read(range("0", "a"), store::view, all, () -> all.answer("all"));
    Call some = new Call();
    workers.read(range("1", "2"), store::view, some, () -> some.answer("some"));
    assertThat(some.end).succeedsWithin(PATIENCE);
    assertThat(all.end).isNotDone();
    released.complete(null);
    assertThat(all.end).succeedsWithin(PATIENCE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void a_task_runs_while_the_tasks_of_all_other_queues_are_stuck(int index) {
    List<Executor> queues =
        new ArrayList<>(
            List.of(
                workers.answers(),
                workers.monitoring(),
                workers.watches(),
                workers.reads(),
                workers.large(),
                workers.longReads(),
                workers.hashes(),
                workers.passwords()));
    Executor free = queues.remove(index);
    queues.forEach(queue -> occupy(queue, 1));
    for (int i = 0; i < 20; i++) {
      Call call = new Call();
      call.answerBy(free, () -> call.answer("done"));
      assertThat(call.end).succeedsWithin(PATIENCE);
    }
  }

  /// If the system allows no more threads later, no task is lost: watchers would wait for good.
  @Test
  void threads_are_started_at_once_and_survive_failures() {
    WorkerPool pool = new WorkerPool("lone", 0);
    Executor queue = pool.fifoQueue(1);
    Set<Thread> started = Thread.getAllStackTraces().keySet();
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    queue.execute(() -> {
      Thread.currentThread().setUncaughtExceptionHandler((_, e) -> reported.complete(e));
      Thread.currentThread().interrupt();
      throw new StackOverflowError();
    });
    assertThat(
            CompletableFuture.supplyAsync(
                () -> started.contains(Thread.currentThread()) && !Thread.interrupted(), queue))
        .succeedsWithin(PATIENCE)
        .isEqualTo(true);
    assertThat(reported).isDone();
    pool.stop();
  }

  /// Adds more stuck tasks than there are threads, and waits until so many of them run.
  private void occupy(Executor queue, int running) {
    Semaphore begun = new Semaphore(0);
    for (int i = 0; i < 20; i++) {
      OpenCall ofAnotherClient =
          new OpenCall() {
            @Override
            public void fail(Status status) {}
          };
      ofAnotherClient.answerBy(
          queue,
          () -> {
            begun.release();
            released.join();
          });
    }
    begun.acquireUninterruptibly(running);
  }

  private static KvOperation.Range range(String from, String end) {
    return new KvOperation.Range(Bytes.utf8(from), Bytes.utf8(end));
  }
}
