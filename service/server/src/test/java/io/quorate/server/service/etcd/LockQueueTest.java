package io.quorate.server.service.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.Checkpoint;
import io.quorate.server.base.rpc.ClientTask;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.cluster.FeatureSupport;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.server.keyspace.watch.WatchDispatcher;
import io.quorate.transaction.NodeScheduler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Several servers of a cluster share a keyspace here. Each has its own watchers, which a test can
/// hold up, as if the server was paused.
@Timeout(60)
class LockQueueTest {
  private static final long HOLDER = 1;
  private static final long CLIENT = 2;
  private static final long NEXT = 3;

  private static final AtomicInteger QUEUES = new AtomicInteger();

  private static LiveNode node;
  private static Keyspace keyspace;
  private static ExecutorService threads;

  /// Each test has its own queue.
  private final Bytes name = Bytes.utf8("lock " + QUEUES.incrementAndGet());

  private final Server server = new Server(threads);

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    node = LiveNode.found(LoneNode.settings(folder));
    keyspace = LoneNode.host(node);
    node.start();
    threads = Executors.newSingleThreadExecutor();
    execute(new Command.GrantLease(HOLDER, 100));
    execute(new Command.GrantLease(CLIENT, 100));
    execute(new Command.GrantLease(NEXT, 100));
  }

  @AfterAll
  static void stop() {
    threads.close();
    node.close();
  }

  private static final class Server {
    final WatchDispatcher<byte[]> changes;
    final LockQueue queue;

    Server(Executor threads) {
      this(threads, Runnable::run);
    }

    Server(Executor threads, Executor workers) {
      this(threads, workers, node);
    }

    Server(Executor threads, Executor workers, LiveNode timer) {
      changes = new WatchDispatcher<>(keyspace.changes(), threads, (_, _) -> new byte[0]);
      queue =
          new LockQueue(
              keyspace,
              changes,
              new FeatureSupport(() -> true, new NodeScheduler(node)),
              WorkerThreads.of(workers),
              new NodeScheduler(timer));
    }

    /// A server that does not notice changes.
    static Server paused() {
      return new Server(_ -> {});
    }
  }

  /// A call that the client can give up.
  private static class Call implements Reply<String> {
    final CompletableFuture<LockQueue.Place> acquired = new CompletableFuture<>();
    final CompletableFuture<Status> failed = new CompletableFuture<>();
    private boolean isAbandoned;
    private Runnable onAbandon = () -> {};

    @Override
    public void answer(String answer) {}

    @Override
    public void fail(Status status) {
      failed.complete(status);
    }

    @Override
    public synchronized boolean isAbandoned() {
      return isAbandoned;
    }

    @Override
    public void onAbandon(Runnable action) {
      synchronized (this) {
        onAbandon = action;
        if (!isAbandoned) {
          return;
        }
      }
      action.run();
    }

    void abandon() {
      Runnable action;
      synchronized (this) {
        isAbandoned = true;
        action = onAbandon;
      }
      action.run();
    }

    long token() throws Exception {
      return acquired.get(20, TimeUnit.SECONDS).created();
    }
  }

  /// The part of a lasting call that one replica serves.
  private static final class AttachedCall extends Call {
    private final Attachment attachment =
        new Attachment(Attachment.Origin.THIS_MEMBER, Checkpoint.INITIAL, Bytes.EMPTY, _ -> {});

    @Override
    public Attachment attachment() {
      return attachment;
    }
  }

  /// Returns when the client is in the queue.
  private Call enter(Server at, long lease) throws Exception {
    return enter(at, lease, new Call());
  }

  private Call enter(Server at, long lease, Call call) throws Exception {
    at.queue.enter(name, lease, Bytes.EMPTY, call, call.acquired::complete);
    executeAll();
    executeAll(); // a call that continues another one takes two commands
    return call;
  }

  private static void execute(Command command) throws Exception {
    keyspace.keys().submit(command).get(20, TimeUnit.SECONDS);
  }

  /// Commands are executed and answered in their order.
  private static void executeAll() throws Exception {
    execute(new Command.Put(Bytes.utf8("last"), Bytes.EMPTY));
  }

  private Bytes key(long lease) {
    return Bytes.utf8(name.toUtf8() + "/" + lease);
  }

  private void unlock(long lease) throws Exception {
    execute(new Command.DeleteRange(key(lease)));
  }

  private boolean isInQueue(long lease) throws Exception {
    executeAll();
    var found =
        keyspace
            .keys()
            .query(
                Consistency.LINEARIZABLE, store -> store.range(new KvOperation.Range(key(lease))))
            .get(20, TimeUnit.SECONDS);
    return ((KvResponse.Range) ((Outcome.Done<RangeResult>) found).result()).count() == 1;
  }

  @Test
  void a_long_queue_is_searched_by_a_worker_and_again_if_the_workers_have_no_room()
      throws Exception {
    BlockingQueue<Runnable> searches = new LinkedBlockingQueue<>();
    Server own = new Server(threads, searches::add);
    assertThat(enter(own, HOLDER).token()).isPositive();
    for (long other = 100; other < 200; other++) {
      execute(new Command.Put(key(other), Bytes.EMPTY));
    }
    assertThat(searches).isEmpty();

    Call waiting = enter(own, CLIENT);
    ((ClientTask) searches.poll(20, TimeUnit.SECONDS)).refuse(Outcome.Reason.OVERLOADED);
    searches.poll(20, TimeUnit.SECONDS).run();
    assertThat(isInQueue(CLIENT)).isTrue();

    // The holder's key and the others begin alike. The queue is short afterwards.
    execute(new Command.DeleteRange(key(HOLDER), key(CLIENT), false));
    assertThat(waiting.token()).isPositive();
    assertThat(searches).isEmpty();
  }

  @Test
  void a_client_that_gives_up_leaves_nothing_in_memory() throws Exception {
    assertThat(enter(server, HOLDER).token()).isPositive();
    Call waiting = enter(server, CLIENT);
    await(server.changes, false);
    waiting.abandon();
    await(server.changes, true);
    assertThat(isInQueue(CLIENT)).isFalse();
  }

  /// Its lease may live for ever, and the others would wait for it.
  @Test
  void a_client_that_gives_up_while_the_server_is_overloaded_leaves_later() throws Exception {
    enter(server, HOLDER);
    Call waiting = enter(server, CLIENT);
    CompletableFuture<Boolean> isOverloaded = new CompletableFuture<>();
    node.handle().loop().execute(isOverloaded::join); // answers nobody meanwhile
    while (!keyspace.keys().query(Consistency.SERIALIZABLE, _ -> true).isDone()) {}
    waiting.abandon();
    isOverloaded.complete(true);
    awaitRoom();
    Call next = enter(server, NEXT);
    unlock(HOLDER);
    assertThat(next.token()).isPositive();
  }

  /// Waits until the server takes requests again.
  private static void awaitRoom() throws Exception {
    while (!(keyspace.keys().query(Consistency.SERIALIZABLE, _ -> true).get(20, TimeUnit.SECONDS)
        instanceof Outcome.Done)) {
      Thread.onSpinWait();
    }
  }

  @Test
  void a_client_that_has_given_up_before_it_is_in_the_queue_leaves_it() throws Exception {
    Call abandoned = new Call();
    abandoned.abandon();
    enter(server, CLIENT, abandoned);
    assertThat(isInQueue(CLIENT)).isFalse();
    assertThat(abandoned.acquired).isNotDone();
  }

  @Test
  void calls_that_were_given_up_before_they_began_leave_nothing() throws Exception {
    List<Call> calls = List.of(new Call(), new Call(), new Call());
    node.handle()
        .loop() // so no call is answered before it is given up
        .call(() -> {
          for (Call call : calls) {
            server.queue.enter(name, CLIENT, Bytes.EMPTY, call, call.acquired::complete);
            call.abandon();
          }
          return true;
        });
    executeAll();
    assertThat(isInQueue(CLIENT)).isFalse();
  }

  @Test
  void a_holder_that_repeats_its_call_and_gives_it_up_keeps_the_lock() throws Exception {
    long token = enter(server, CLIENT).token();
    assertThat(enter(server, CLIENT).token()).isEqualTo(token);
    Call abandoned = new Call();
    abandoned.abandon();
    enter(server, CLIENT, abandoned);
    assertThat(isInQueue(CLIENT)).isTrue();
    Call abandonedLater =
        new Call() {
          @Override
          public boolean isAbandoned() {
            return false; // not before the server has written the key
          }
        };
    abandonedLater.abandon();
    enter(server, CLIENT, abandonedLater);
    assertThat(isInQueue(CLIENT)).isTrue();
  }

  @Test
  void an_abandoned_call_keeps_the_lock_that_a_later_call_has_acquired() throws Exception {
    enter(server, HOLDER);
    Call earlier = enter(Server.paused(), CLIENT);
    Call later = enter(server, CLIENT);
    unlock(HOLDER);
    assertThat(later.token()).isPositive();
    earlier.abandon();
    assertThat(isInQueue(CLIENT)).isTrue();
  }

  /// The later call has found the lock free, so it has never waited.
  @Test
  void an_abandoned_call_keeps_the_lock_that_a_later_call_has_found_free() throws Exception {
    enter(server, HOLDER);
    Call earlier = enter(Server.paused(), CLIENT);
    unlock(HOLDER);
    assertThat(enter(server, CLIENT).token()).isPositive();
    earlier.abandon();
    assertThat(isInQueue(CLIENT)).isTrue();
  }

  @Test
  void an_abandoned_call_keeps_the_lock_that_an_earlier_call_has_acquired() throws Exception {
    enter(server, HOLDER);
    Call earlier = enter(server, CLIENT);
    Call later = enter(Server.paused(), CLIENT);
    unlock(HOLDER);
    assertThat(earlier.token()).isPositive();
    later.abandon();
    assertThat(isInQueue(CLIENT)).isTrue();
  }

  @Test
  void an_abandoned_call_keeps_the_place_of_a_client_that_has_come_again() throws Exception {
    enter(server, HOLDER);
    Call first = enter(Server.paused(), CLIENT);
    unlock(CLIENT);
    Call second = enter(server, CLIENT);
    first.abandon();
    unlock(HOLDER);
    assertThat(second.token()).isPositive();
    assertThat(isInQueue(CLIENT)).isTrue();
  }

  @Test
  void a_client_leaves_the_queue_when_it_has_given_up_all_calls() throws Exception {
    enter(server, HOLDER);
    Call earlier = enter(server, CLIENT);
    Call later = enter(server, CLIENT);
    earlier.abandon();
    assertThat(isInQueue(CLIENT)).isTrue();
    later.abandon();
    assertThat(isInQueue(CLIENT)).isFalse();
  }

  @Test
  void a_client_of_a_server_that_stops_has_left_the_queue_when_it_gets_the_error()
      throws Exception {
    enter(server, HOLDER);
    Server stopping = new Server(threads);
    Call waiting = enter(stopping, CLIENT);
    stopping.changes.stop("stopped");
    assertThat(waiting.failed.get(20, TimeUnit.SECONDS).getDescription()).isEqualTo("stopped");
    assertThat(isInQueue(CLIENT)).isFalse();
  }

  @Test
  void a_detached_waiter_leaves_as_soon_as_its_member_gives_it_up() throws Exception {
    enter(server, HOLDER);
    Call waiting = enter(server, CLIENT, new AttachedCall());
    waiting.attachment().noteFailure(Errors.NO_LEADER);
    waiting.abandon();
    assertThat(isInQueue(CLIENT)).isTrue();
    waiting.attachment().giveUp();
    assertThat(isInQueue(CLIENT)).isFalse();
  }

  @Test
  void a_detached_waiter_ends_quietly_after_its_server_has_stopped(@TempDir Path folder)
      throws Exception {
    enter(server, HOLDER);
    Call waiting = new AttachedCall();
    try (LiveNode timer = LiveNode.found(LoneNode.settings(folder))) {
      enter(new Server(threads, Runnable::run, timer), CLIENT, waiting);
    }
    waiting.attachment().noteFailure(Errors.NO_LEADER);
    waiting.abandon();
    assertThat(isInQueue(CLIENT)).isTrue();
  }

  /// Clients call at several servers, of which some are slow, and give up some of their calls.
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void one_client_has_the_lock_at_a_time_whatever_calls_it_gives_up(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    List<Queue<Runnable>> slow =
        List.of(new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>());
    List<Server> servers =
        List.of(server, new Server(slow.get(0)::add), new Server(slow.get(1)::add));
    Map<Long, List<Call>> calls = Map.of(HOLDER, new ArrayList<>(), CLIENT, new ArrayList<>());
    int acquired = 0;
    for (int i = 0; i < 120; i++) {
      long client = random.nextBoolean() ? HOLDER : CLIENT;
      List<Call> own = calls.get(client);
      switch (random.nextInt(4)) {
        case 0 -> own.add(enter(servers.get(random.nextInt(3)), client));
        case 1 -> own.stream().skip(random.nextInt(3)).findFirst().ifPresent(Call::abandon);
        case 2 -> runAll(slow.get(random.nextInt(2)));
        default -> {
          if (own.stream().anyMatch(call -> call.acquired.isDone())) {
            own.clear();
            unlock(client);
            acquired++;
          }
        }
      }
      List<Long> holders = new ArrayList<>();
      for (long each : List.of(HOLDER, CLIENT)) {
        if (calls.get(each).stream().anyMatch(call -> call.acquired.isDone())) {
          holders.add(each);
          assertThat(isInQueue(each)).as("step %d", i).isTrue();
        }
      }
      assertThat(holders).as("step %d", i).hasSizeLessThan(2);
    }
    assertThat(acquired).isGreaterThan(5);
  }

  private static void runAll(Queue<Runnable> tasks) {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  /// Waits until nobody, or somebody, waits for changes.
  private static void await(WatchDispatcher<?> changes, boolean nobody) throws Exception {
    boolean isSo = false;
    for (int i = 0; i < 2000 && !isSo; i++) {
      CompletableFuture<Boolean> isEmpty = new CompletableFuture<>();
      changes.submit(watchers -> isEmpty.complete(watchers.isEmpty()));
      isSo = isEmpty.get(20, TimeUnit.SECONDS) == nobody;
      Thread.sleep(isSo ? 0 : 5);
    }
    assertThat(isSo).isTrue();
  }
}
