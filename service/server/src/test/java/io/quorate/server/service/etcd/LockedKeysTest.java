package io.quorate.server.service.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.session.ExecuteRequest;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.RequestLimits;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.TestCalls;
import io.quorate.server.call.auth.NumberCipher;
import io.quorate.server.cluster.FeatureSupport;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.server.keyspace.request.SessionIds;
import io.quorate.server.keyspace.watch.WatchDispatcher;
import io.quorate.server.service.quorate.SessionService;
import io.quorate.transaction.NodeScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests of normal etcd clients while an unfinished transaction has written `a` and read `b`.
class LockedKeysTest {
  private static final RequestLimits LIMITS = new RequestLimits(128, 1 << 20, 1 << 28);
  private static final WorkerThreads AT_ONCE = WorkerThreads.of(Runnable::run);
  private static final Bytes TRANSACTION = Bytes.utf8("t");

  @TempDir private Path folder;

  private LiveNode node;
  private Keyspace keyspace;
  private List<ApiMethod<?, ?>> methods;

  @BeforeEach
  void start() throws Exception {
    NodeOptions options =
        new NodeOptions(
            NodeOptions.DEFAULT.engine(),
            NodeOptions.DEFAULT.engineOptions(),
            NodeOptions.DEFAULT.snapshots(),
            Duration.ofMillis(700),
            1000,
            64 << 20,
            1 << 20);
    node = LiveNode.found(LoneNode.settings(folder).withOptions(options));
    keyspace = LoneNode.host(node);
    node.start();
    SessionIds ids = new SessionIds(new NodeScheduler(node));
    ids.update(true);
    KeyspaceSelector choice =
        new KeyspaceSelector(new OnlyOne(keyspace), ids, ResponseHeader.getDefaultInstance());
    methods = new ArrayList<>(KvService.methods(choice, LIMITS, AT_ONCE));
    methods.addAll(SessionService.methods(choice, ids, _ -> NumberCipher.NONE, LIMITS, AT_ONCE));
    TransactionPart work =
        new TransactionPart(
            List.of(new ReadSetEntry(Bytes.utf8("b"), Bytes.EMPTY, 1, 0)),
            List.of(new Command.Put(Bytes.utf8("a"), Bytes.utf8("new"))));
    execute(new Command.Prepare(TRANSACTION, Bytes.EMPTY, work));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private record OnlyOne(Keyspace keyspace) implements Keyspaces {
    @Override
    public Optional<Keyspace> find(String name) {
      return Optional.of(keyspace);
    }

    @Override
    public void refresh(Consumer<Outcome<?>> then) {
      then.accept(new Outcome.Done<>(true, 0));
    }

    @Override
    public void tryRefresh(Consumer<Outcome<?>> then) {
      refresh(then);
    }
  }

  private void execute(io.quorate.kv.Command command) throws Exception {
    keyspace.keys().submit(command).get(10, TimeUnit.SECONDS);
  }

  private void finish() throws Exception {
    execute(new Command.Finish(TRANSACTION, true));
  }

  private <A> CompletableFuture<A> call(Object request) {
    return TestCalls.call(methods, request);
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(text(key)).setValue(text(value)).build();
  }

  private static RangeRequest get(String key) {
    return RangeRequest.newBuilder().setKey(text(key)).build();
  }

  private String value(String key) throws Exception {
    CompletableFuture<RangeResponse> answer = call(get(key));
    RangeResponse found = answer.get(10, TimeUnit.SECONDS);
    return found.getKvsCount() == 0 ? "" : found.getKvs(0).getValue().toStringUtf8();
  }

  private static void assertWaits(CompletableFuture<?> answer) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(100);
    assertThat(answer).isNotDone();
  }

  @Test
  void a_write_to_a_locked_key_waits_until_the_transaction_has_finished() throws Exception {
    CompletableFuture<?> written = call(put("a", "later"));
    CompletableFuture<?> deleted =
        call(DeleteRangeRequest.newBuilder().setKey(text("b")).setRangeEnd(text("c")).build());
    assertWaits(written);
    assertWaits(deleted);
    finish();
    written.get(10, TimeUnit.SECONDS);
    deleted.get(10, TimeUnit.SECONDS);
    assertThat(value("a")).isEqualTo("later");
  }

  @Test
  void a_txn_that_reads_a_locked_key_waits_and_sees_the_new_value() throws Exception {
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(text("a"))
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setValue(text("new")))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("c", "seen")))
            .build();
    CompletableFuture<?> answer = call(txn);
    assertWaits(answer);
    finish();
    answer.get(10, TimeUnit.SECONDS);
    assertThat(value("c")).isEqualTo("seen");
  }

  @Test
  void a_linearizable_read_waits_and_sees_the_new_value() throws Exception {
    CompletableFuture<RangeResponse> one = call(get("a"));
    CompletableFuture<RangeResponse> range =
        call(RangeRequest.newBuilder().setKey(text("a")).setRangeEnd(text("z")).build());
    assertWaits(one);
    assertWaits(range);
    finish();
    assertThat(one.get(10, TimeUnit.SECONDS).getKvs(0).getValue()).isEqualTo(text("new"));
    assertThat(range.get(10, TimeUnit.SECONDS).getCount()).isEqualTo(1);
  }

  @Test
  void requests_without_a_conflict_do_not_wait() throws Exception {
    assertThat(value("b")).as("only seen by the transaction").isEmpty();
    assertThat(value("x")).isEmpty();
    call(put("x", "1")).get(10, TimeUnit.SECONDS);
    CompletableFuture<RangeResponse> old = call(get("a").toBuilder().setSerializable(true).build());
    assertThat(old.get(10, TimeUnit.SECONDS).getCount()).isZero();
  }

  @Test
  void a_write_fails_without_effect_if_a_key_stays_locked() throws Exception {
    for (Object request : List.of(put("a", "later"), get("a"))) {
      assertThat(call(request))
          .failsWithin(Duration.ofSeconds(10))
          .withThrowableThat()
          .withMessageContaining(
              "UNAVAILABLE quorate: the keys are locked by an unfinished transaction");
    }
    finish();
    assertThat(value("a")).isEqualTo("new");
  }

  /// Two calls of a client wait for a lock. The one whose turn comes first has to write the key
  /// again, which is locked. The key stays in the queue, because the other call has written it.
  @Test
  void a_call_for_a_lock_that_ends_with_a_refusal_does_not_count_as_not_executed()
      throws Exception {
    WatchDispatcher<byte[]> changes =
        new WatchDispatcher<>(keyspace.changes(), ForkJoinPool.commonPool(), (_, _) -> new byte[0]);
    LockQueue queue =
        new LockQueue(
            keyspace,
            changes,
            new FeatureSupport(() -> true, new NodeScheduler(node)),
            WorkerThreads.of(Runnable::run),
            new NodeScheduler(node));
    Bytes name = Bytes.utf8("lock");
    CompletableFuture<Status> failed = new CompletableFuture<>();
    for (long lease : List.of(1L, 2L, 2L)) {
      execute(new Command.GrantLease(lease, 100));
      queue.enter(name, lease, Bytes.EMPTY, failed::complete, _ -> {});
    }
    execute(new Command.Put(Bytes.utf8("last"), Bytes.EMPTY));
    Bytes key = Bytes.utf8("lock/2");
    TransactionPart read =
        new TransactionPart(List.of(new ReadSetEntry(key, Bytes.EMPTY, 100, 1)), List.of());
    execute(new Command.Prepare(Bytes.utf8("reader"), Bytes.EMPTY, read));
    execute(new Command.DeleteRange(Bytes.utf8("lock/1")));
    Status refusal = failed.get(20, TimeUnit.SECONDS);
    assertThat(refusal.getDescription()).contains("locked by an unfinished transaction");
    assertThat(Errors.isWithoutEffect(refusal)).isFalse();
    CompletableFuture<RangeResponse> found = call(get("lock/2"));
    assertThat(found.get(10, TimeUnit.SECONDS).getCount()).isEqualTo(1);
  }

  /// The request has the maximum length, and its command is slightly longer.
  @Test
  void a_write_whose_command_is_too_long_is_refused() {
    PutRequest longest =
        put("x", "").toBuilder()
            .setValue(ByteString.copyFrom(new byte[LIMITS.requestBytesMax() - 7]))
            .build();
    assertThat(longest.getSerializedSize()).isEqualTo(LIMITS.requestBytesMax());
    assertThat(call(longest))
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .withMessageContaining("etcdserver: request is too large");
  }

  @Test
  void a_command_of_a_session_waits_and_is_executed_once() throws Exception {
    CompletableFuture<io.quorate.api.session.OpenResponse> opened =
        call(io.quorate.api.session.OpenRequest.getDefaultInstance());
    ExecuteRequest execute =
        ExecuteRequest.newBuilder()
            .setSession(opened.get(10, TimeUnit.SECONDS).getSession())
            .setNumber(1)
            .setLowest(1)
            .setCommand(RequestOp.newBuilder().setRequestPut(put("a", "later")))
            .build();
    CompletableFuture<io.quorate.api.session.ExecuteResponse> answer = call(execute);
    assertWaits(answer);
    finish();
    long revision = answer.get(10, TimeUnit.SECONDS).getHeader().getRevision();
    assertThat(revision).isEqualTo(3);
    answer = call(execute);
    assertThat(answer.get(10, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(3);
  }
}
