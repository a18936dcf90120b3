package io.quorate.server.base.rpc;

import io.netty.util.concurrent.EventExecutorGroup;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.KvView;
import io.quorate.memory.Account;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// The queues for tasks that would block the node's thread or the clients' event loops. Three
/// [WorkerPool]s serve them: `short`, `disk` and `long`.
///
/// @param answers short: converts short JSON, and runs other short tasks
/// @param monitoring short: answers requests for the state of the server
/// @param watches short: delivers changes to watchers
/// @param reads disk: reads ranges, and values from files
/// @param large disk: encodes the parts of long responses, and converts long JSON
/// @param longReads long: reads many keys
/// @param hashes long: computes hashes of all keys, one after the other
/// @param passwords long: hashes and checks passwords, on at most half of the processors
/// @param responses the account in which tasks wait for their memory
public record WorkerThreads(
    Executor answers,
    Executor monitoring,
    Executor watches,
    Executor reads,
    Executor large,
    Executor longReads,
    Executor hashes,
    Executor passwords,
    Account responses,
    List<WorkerPool> pools)
    implements AutoCloseable {
  /// Limited, because each waiting read holds a view of the keys.
  private static final int READS_WAITING_MAX = 1000;

  /// With bcrypt's usual cost, the last password waits for about as long as clients do.
  public static final int PASSWORDS_WAITING_MAX = 64;

  private static final Duration LAST_TASKS = Duration.ofSeconds(1);

  /// Each reader holds a small result, or a batch of a large one.
  private static final int READERS_MAX = 8;

  /// @param cores number of processor cores
  /// @param clients the event loops of the clients' connections
  public static WorkerThreads start(int cores, Account responses, EventExecutorGroup clients) {
    WorkerPool shortPool = new WorkerPool("short", cores - 1);
    WorkerPool diskPool = new WorkerPool("disk", cores);
    WorkerPool longPool = new WorkerPool("long", Math.max(readers(cores) - 1, cores / 2));
    return new WorkerThreads(
        /* answers= */ shortPool.fifoQueue(cores),
        /* monitoring= */ shortPool.fairQueue(1, READS_WAITING_MAX),
        /* watches= */ new PacedDeliveries(clients, shortPool.fifoQueue(cores)),
        /* reads= */ diskPool.fairQueue(readers(cores), READS_WAITING_MAX),
        /* large= */ diskPool.fifoQueue(cores),
        /* longReads= */ longPool.fairQueue(readers(cores), READS_WAITING_MAX),
        /* hashes= */ longPool.fairQueue(1, READS_WAITING_MAX),
        /* passwords= */ longPool.fairQueue(Math.max(1, cores / 2), PASSWORDS_WAITING_MAX),
        responses,
        List.of(shortPool, diskPool, longPool));
  }

  /// How many reads of one queue run at the same time. One client gets one less.
  public static int readers(int cores) {
    return Math.min(cores, READERS_MAX) + 1;
  }

  /// Uses one executor for everything, without a memory limit.
  public static WorkerThreads of(Executor all) {
    return of(all, new Account(Long.MAX_VALUE));
  }

  /// Uses one executor for everything.
  public static WorkerThreads of(Executor all, Account responses) {
    return new WorkerThreads(all, all, all, all, all, all, all, all, responses, List.of());
  }

  /// Executes a read. One of many keys has other threads, or a client that reads everything again
  /// and again would delay the short reads of all others.
  ///
  /// @param view that it reads
  public void read(KvOperation request, Supplier<KvView> view, OpenCall reply, Runnable read) {
    reply.answerBy(
        reads,
        () -> {
          if (view.get().takesLong(request)) {
            reply.answerBy(longReads, read);
          } else {
            read.run();
          }
        });
  }

  /// Finishes running reads, and refuses waiting and new ones.
  public void stopReads() {
    List.of(reads, longReads, hashes).forEach(WorkerThreads::stop);
  }

  /// Refuses the logins that wait for bcrypt, and new ones.
  public void stopPasswords() {
    stop(passwords);
  }

  private static void stop(Executor executor) {
    if (executor instanceof FairQueue queue) {
      queue.stop();
    }
  }

  /// Stops all threads, after the deliveries that have begun. Waits for running tasks, since they
  /// still use the event loops of their clients, but only for a limited time.
  @Override
  public void close() {
    if (watches instanceof PacedDeliveries deliveries) {
      deliveries.afterWrites(() -> pools.forEach(WorkerPool::stop));
    }
    long deadline = System.nanoTime() + LAST_TASKS.toNanos();
    try {
      for (WorkerPool pool : pools) {
        pool.awaitEnd(deadline);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
