package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WorkerThreadsTest {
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
    List<Runnable> waiting = new ArrayList<>();
    Executor atOnce = Runnable::run;
    WorkerThreads workers =
        new WorkerThreads(
            atOnce, waiting::add, atOnce, atOnce, atOnce, new Account(1), atOnce, atOnce);
    Call all = new Call();
    workers.read(range("0", "a"), store::view, all, () -> all.answer("all"));
    Call some = new Call();
    workers.read(range("1", "2"), store::view, some, () -> some.answer("some"));
    assertThat(some.end).isCompletedWithValue("some");
    assertThat(all.end).isNotDone();
    waiting.forEach(Runnable::run);
    assertThat(all.end).isCompletedWithValue("all");
  }

  /// If the system allows no more threads later, no task is lost: watchers would wait for good.
  @Test
  void all_threads_are_started_at_once() {
    DefaultEventExecutorGroup clients = new DefaultEventExecutorGroup(1);
    try (WorkerThreads workers = WorkerThreads.start(3, new Account(1 << 20), clients)) {
      List<Executor> all =
          List.of(
              ((Readers) workers.reads()).threads(),
              ((Readers) workers.longReads()).threads(),
              ((Readers) workers.hashes()).threads(),
              workers.answers(),
              workers.large(),
              ((Readers) workers.monitoring()).threads(),
              workers.watches());
      assertThat(all)
          .allSatisfy(each -> {
            ThreadPoolExecutor pool = (ThreadPoolExecutor) each;
            assertThat(pool.getPoolSize()).isEqualTo(pool.getMaximumPoolSize());
          });
    } finally {
      var _ = clients.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private static KvOperation.Range range(String from, String end) {
    return new KvOperation.Range(Bytes.utf8(from), Bytes.utf8(end));
  }
}
