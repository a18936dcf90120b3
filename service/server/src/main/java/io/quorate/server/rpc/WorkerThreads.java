package io.quorate.server.rpc;

import io.netty.util.concurrent.EventExecutorGroup;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.KvView;
import io.quorate.memory.Account;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Worker threads for tasks that would block the node's thread or the clients' event loops.
/// Separate pools ensure that long reads never delay large answers or monitoring requests.
///
/// @param reads executes long reads. Its queue is bounded: further reads are refused, and so are
///   waiting ones when the server stops
/// @param longReads executes reads of many keys, so they do not delay other reads
/// @param hashes computes hashes of all keys, one after the other, since each takes long
/// @param answers converts short JSON, and runs other short tasks
/// @param large encodes the parts of long responses, and converts long JSON
/// @param responses the account in which these tasks wait for their memory
/// @param monitoring answers requests for the state of the server
/// @param watches deliver changes to watchers
public record WorkerThreads(
    Executor reads,
    Executor longReads,
    Executor hashes,
    Executor answers,
    Executor large,
    Account responses,
    Executor monitoring,
    Executor watches)
    implements AutoCloseable {
  /// Limited, because each waiting read holds a view of the keys.
  private static final int READS_WAITING_MAX = 1000;

  private static final Duration LAST_TASKS = Duration.ofSeconds(1);

  /// Each reader holds a small result, or a batch of a large one.
  private static final int READERS_MAX = 8;

  /// @param cores number of processor cores
  /// @param clients the event loops of the clients' connections
  public static WorkerThreads start(int cores, Account responses, EventExecutorGroup clients) {
    int readers = readers(cores);
    Executor answers = pool(cores, "answers-");
    Executor large = pool(cores, "large-answers-");
    return new WorkerThreads(
        new Readers("readers-", readers, READS_WAITING_MAX),
        new Readers("long-readers-", readers, READS_WAITING_MAX),
        new Readers("hashes-", 1, READS_WAITING_MAX),
        answers,
        large,
        responses,
        new Readers("monitoring-", 1, READS_WAITING_MAX),
        new DeliveryThreads(cores, clients, named("watches-")));
  }

  /// The number of threads for reads. One client occupies all but one of them.
  public static int readers(int cores) {
    return Math.min(cores, READERS_MAX) + 1;
  }

  /// Uses one executor for everything, without a memory limit.
  public static WorkerThreads of(Executor all) {
    return new WorkerThreads(all, all, all, all, all, new Account(Long.MAX_VALUE), all, all);
  }

  /// Starts all threads at once. If the system allowed no more of them later, a task that needs a
  /// new one would be lost.
  static ThreadPoolExecutor pool(int count, String prefix) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named(prefix));
    pool.prestartAllCoreThreads();
    return pool;
  }

  static ThreadFactory named(String prefix) {
    return Thread.ofPlatform().name(prefix, 0).daemon(true).factory();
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
    for (Executor each : List.of(reads, longReads, hashes)) {
      if (each instanceof Readers readers) {
        readers.stop();
      }
    }
  }

  /// Stops all threads. Waits for running tasks, since they still use the event loops of their
  /// clients, but only for a limited time.
  @Override
  public void close() {
    List<ExecutorService> pools = new ArrayList<>();
    for (Executor each : List.of(reads, longReads, hashes, answers, large, monitoring, watches)) {
      if (each instanceof Readers readers) {
        readers.stop();
        pools.add(readers.threads());
      } else if (each instanceof ExecutorService pool) {
        pool.shutdown();
        pools.add(pool);
      }
    }
    long deadline = System.nanoTime() + LAST_TASKS.toNanos();
    pools.forEach(pool -> awaitEnd(pool, deadline - System.nanoTime()));
  }

  private static void awaitEnd(ExecutorService pool, long nanos) {
    try {
      var _ = pool.awaitTermination(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
