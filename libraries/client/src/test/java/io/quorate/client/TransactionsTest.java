package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.CommitResponse;
import io.quorate.api.transaction.Found;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.ListResponse;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.api.transaction.ReadAgainResponse;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The requests of transactions, at a node that records them.
class TransactionsTest {
  private static final Bytes ONE = Bytes.utf8("1");
  private static final Bytes TWO = Bytes.utf8("2");

  /// The group of the keyspace that the node reads; 0 for a node that does not name it.
  private final AtomicLong group = new AtomicLong(1000);

  private final AtomicLong history = new AtomicLong(7);

  private static final RangeResponse NEW_VALUE =
      RangeResponse.newBuilder()
          .setHeader(ResponseHeader.newBuilder().setRevision(3))
          .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFromUtf8("new")))
          .setCount(1)
          .build();

  private final List<RangeRequest> keysRead = new CopyOnWriteArrayList<>();
  private final List<CommitRequest> commits = new CopyOnWriteArrayList<>();

  /// How many commits the node aborts first.
  private final AtomicInteger aborts = new AtomicInteger();

  /// How many reads fail first.
  private final AtomicInteger failingReads = new AtomicInteger();

  private static final Metadata.Key<String> HISTORY =
      Metadata.Key.of("quorate-keyspace-history", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> EXECUTED =
      Metadata.Key.of("quorate-executed", Metadata.ASCII_STRING_MARSHALLER);

  /// The answer to commits, unless it is `OK`.
  private final AtomicReference<Status> refusal = new AtomicReference<>(Status.OK);

  private final Metadata refusalTrailers = new Metadata();

  /// Whether the node knows the method `ReadAgain`.
  private final AtomicBoolean rereads = new AtomicBoolean();

  /// How long that waits for the reservations of others.
  private volatile Duration rereadsAfter = Duration.ZERO;

  private Server node;

  @BeforeEach
  void start() throws IOException {
    node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Keys())
            .addService(new Commits())
            .intercept(new GroupInTrailers())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    node.shutdownNow();
  }

  @Test
  void a_part_names_the_group_that_was_read() {
    run(attempt -> attempt.get("orders", ONE));
    group.set(0);
    run(attempt -> attempt.get("orders", ONE));
    run(attempt -> {
      attempt.put("orders", ONE, ONE);
      return ONE;
    });
    assertThat(commits)
        .flatExtracting(CommitRequest::getPartsList)
        .extracting(Part::getGroup)
        .containsExactly(1000L, 0L, 0L);
  }

  /// After a restore, a keyspace can have the same group.
  @Test
  void a_part_names_the_history_that_was_read() {
    run(attempt -> attempt.get("orders", ONE));
    run(attempt -> {
      var unused = attempt.get("orders", ONE);
      history.compareAndSet(7, 8);
      return attempt.get("orders", TWO);
    });
    assertThat(commits)
        .flatExtracting(CommitRequest::getPartsList)
        .extracting(Part::getHistory)
        .containsExactly(7L, 8L);
  }

  /// A load balancer has passed them to an old and a new server, of which only the new one names
  /// the group. The attempt at the next node is not mixed.
  @Test
  void after_reads_in_different_groups_the_next_node_is_asked() throws IOException {
    Server next =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Keys())
            .addService(new Commits())
            .build()
            .start();
    try (Transactions transactions =
        Transactions.of(
            List.of(
                new Endpoint("127.0.0.1", node.getPort()),
                new Endpoint("127.0.0.1", next.getPort())),
            Duration.ofSeconds(5))) {
      assertThat(
              transactions.run(attempt -> {
                var unused = attempt.get("orders", ONE);
                group.getAndUpdate(known -> 1000 - known);
                return attempt.get("orders", TWO);
              }))
          .isInstanceOf(Outcome.Done.class);
    } finally {
      next.shutdownNow();
    }
    assertThat(keysRead).hasSize(4);
  }

  @Test
  void a_transaction_begins_again_if_its_keyspace_is_created_again_between_two_reads() {
    run(attempt -> {
      var unused = attempt.get("orders", ONE);
      group.compareAndSet(1000, 1001);
      return attempt.get("orders", TWO);
    });
    assertThat(commits).hasSize(1);
    assertThat(commits.get(0).getParts(0).getGroup()).isEqualTo(1001);
    assertThat(commits.get(0).getParts(0).getSeenCount()).isEqualTo(2);
  }

  /// The first node takes connections and never answers, the second one is a learner.
  @Test
  void after_a_silent_node_and_a_learner_the_next_node_is_asked_in_time() throws IOException {
    Server learner =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Learner())
            .build()
            .start();
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Transactions transactions =
            Transactions.of(
                List.of(
                    new Endpoint("127.0.0.1", silent.getLocalPort()),
                    new Endpoint("127.0.0.1", learner.getPort()),
                    new Endpoint("127.0.0.1", node.getPort())),
                Duration.ofSeconds(5))) {
      assertThat(transactions.report().transactions()).isEmpty();
      Transactions.Body<Bytes> onlyWrites =
          attempt -> {
            attempt.put("orders", ONE, ONE);
            return ONE;
          };
      assertThat(transactions.run(onlyWrites)).isEqualTo(new Outcome.Done<>(ONE));
    } finally {
      learner.shutdownNow();
    }
    assertThat(commits).hasSize(1);
  }

  /// The node has taken the connection and read the request, so that only its answer is missing.
  @Test
  void a_read_that_is_not_answered_is_made_at_the_next_node() throws IOException {
    Server silent =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new SilentKeys())
            .build()
            .start();
    try (Transactions transactions =
        Transactions.of(
            List.of(
                new Endpoint("127.0.0.1", silent.getPort()),
                new Endpoint("127.0.0.1", node.getPort())),
            Duration.ofSeconds(4))) {
      assertThat(transactions.run(attempt -> attempt.get("orders", ONE)))
          .isInstanceOf(Outcome.Done.class);
    } finally {
      silent.shutdownNow();
    }
  }

  /// Six keys: the last one only in the second attempt.
  @Test
  void an_attempt_after_an_abort_reads_at_once_what_the_last_one_had_read() {
    aborts.set(1);
    rereads.set(true);
    run(this::readFiveKeysAndOneMoreInTheEnd);
    assertThat(keysRead).hasSize(6);
    assertThat(commits).extracting(CommitRequest::getTurn).containsExactly(0L, 7L);
    assertThat(commits.get(1).getParts(0).getSeenList())
        .extracting(Seen::getRevision)
        .containsExactly(3L, 3L, 3L, 3L, 3L, 0L);
  }

  /// With three nodes each has a second to answer other requests.
  @Test
  void reading_again_may_wait_for_the_reservation_of_another_transaction() {
    aborts.set(1);
    rereads.set(true);
    rereadsAfter = Duration.ofMillis(1500);
    Endpoint endpoint = new Endpoint("127.0.0.1", node.getPort());
    try (Transactions transactions =
        Transactions.of(List.of(endpoint, endpoint, endpoint), Duration.ofSeconds(4))) {
      assertThat(transactions.run(this::readFiveKeysAndOneMoreInTheEnd))
          .isInstanceOf(Outcome.Done.class);
    }
    assertThat(commits).extracting(CommitRequest::getTurn).containsExactly(0L, 7L);
  }

  @Test
  void with_a_node_of_an_older_release_the_transaction_reads_key_by_key() {
    aborts.set(2);
    run(this::readFiveKeysAndOneMoreInTheEnd);
    assertThat(keysRead).hasSize(5 + 6 + 6);
    assertThat(commits).extracting(CommitRequest::getTurn).containsExactly(0L, 0L, 0L);
  }

  @Test
  void after_an_abort_few_keys_are_read_one_by_one() {
    aborts.set(1);
    rereads.set(true);
    run(attempt -> attempt.get("orders", ONE));
    assertThat(keysRead).hasSize(2);
    assertThat(commits).extracting(CommitRequest::getTurn).containsExactly(0L, 0L);
  }

  /// Its body may be so slow that others change the keys during each attempt.
  @Test
  void after_several_aborts_few_keys_are_reserved_as_well() {
    aborts.set(4);
    rereads.set(true);
    run(attempt -> attempt.get("orders", ONE));
    assertThat(commits).extracting(CommitRequest::getTurn).containsExactly(0L, 0L, 0L, 0L, 7L);
  }

  @Test
  void an_exception_reaches_the_caller_only_if_all_that_was_read_was_valid_at_one_moment() {
    aborts.set(1);
    List<String> attempts = new ArrayList<>();
    assertThatThrownBy(() ->
            run(attempt -> {
              attempts.add("" + attempt.get("orders", ONE) + attempt.get("stock", ONE));
              attempt.put("stock", ONE, ONE);
              throw new IllegalStateException("" + attempts.size());
            }))
        .hasMessage("2");
    assertThat(commits)
        .hasSize(2)
        .allSatisfy(commit ->
            assertThat(commit.getPartsList())
                .extracting(Part::getSeenCount, Part::getWritesCount)
                .containsExactly(tuple(1, 0), tuple(1, 0)));
  }

  /// The commit has arrived. What the transaction had read is not valid any more because of itself.
  @Test
  void a_body_does_not_run_again_if_an_error_hides_the_answer_to_its_commit() {
    Endpoint endpoint = new Endpoint("127.0.0.1", node.getPort());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
            .usePlaintext()
            .intercept(new OutOfMemoryAfterCommits())
            .build();
    aborts.set(10);
    List<Integer> attempts = new ArrayList<>();
    try (Transactions transactions =
        new Transactions(new Nodes(List.of(endpoint), List.of(channel)), Duration.ofSeconds(20))) {
      assertThatThrownBy(() ->
              transactions.run(attempt -> {
                attempt.put("stock", ONE, attempt.get("stock", ONE).orElse(ONE));
                return attempts.add(1);
              }))
          .isInstanceOf(OutOfMemoryError.class);
    }
    assertThat(attempts).hasSize(1);
  }

  private static final class OutOfMemoryAfterCommits implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void halfClose() {
          super.halfClose();
          if (method
              .getFullMethodName()
              .equals(TransactionsGrpc.getCommitMethod().getFullMethodName())) {
            throw new OutOfMemoryError("for a test");
          }
        }
      };
    }
  }

  @Test
  void a_transaction_is_not_committed_if_its_body_ignores_a_failed_read() {
    failingReads.set(1);
    List<Boolean> attempts = new ArrayList<>();
    run(attempt -> {
      boolean isRead = true;
      try {
        var unused = attempt.get("orders", ONE);
      } catch (RuntimeException e) {
        isRead = false;
      }
      attempt.put("orders", ONE, ONE);
      return attempts.add(isRead);
    });
    assertThat(attempts).containsExactly(false, true);
    assertThat(commits).hasSize(1);
  }

  private Outcome<Integer> write(Bytes value) {
    Endpoint endpoint = new Endpoint("127.0.0.1", node.getPort());
    try (Transactions transactions = Transactions.of(List.of(endpoint), Duration.ofSeconds(20))) {
      return transactions.run(attempt -> {
        attempt.put("orders", ONE, value);
        return 1;
      });
    }
  }

  /// The node accepts 4 MiB.
  @SlowTest
  @Test
  void a_transaction_that_is_too_large_has_failed() {
    assertThat(write(Bytes.wrap(new byte[5 << 20]))).isInstanceOf(Outcome.Failed.class);
  }

  /// With this code alone the outcome would be unknown.
  @Test
  void a_write_has_failed_if_the_server_says_that_it_was_not_executed() {
    refusal.set(Status.DATA_LOSS);
    assertThat(write(ONE)).isInstanceOf(Outcome.Unknown.class);
    refusalTrailers.put(EXECUTED, "no");
    assertThat(write(ONE)).isInstanceOf(Outcome.Failed.class);
  }

  /// @param answers to the commits, in their order
  private Outcome<Bytes> writeOnce(Status... answers) {
    AtomicInteger attempts = new AtomicInteger();
    Endpoint endpoint = new Endpoint("127.0.0.1", node.getPort());
    try (Transactions transactions = Transactions.of(List.of(endpoint), Duration.ofSeconds(20))) {
      return transactions.runOnce(
          "orders",
          ONE,
          attempt -> {
            refusal.set(answers[attempts.getAndIncrement()]);
            return TWO;
          });
    }
  }

  @Test
  void a_transaction_that_runs_once_is_repeated_while_its_outcome_is_unknown() {
    assertThat(writeOnce(Status.DATA_LOSS, Status.OK)).isEqualTo(new Outcome.Done<>(TWO));
    assertThat(commits)
        .hasSize(2)
        .allSatisfy(commit -> {
          assertThat(commit.getParts(0).getSeenCount()).isEqualTo(1);
          assertThat(commit.getParts(0).getWrites(0).getRequestPut().getValue().toStringUtf8())
              .isEqualTo("2");
        });
  }

  @Test
  void a_failed_repetition_does_not_tell_what_the_first_attempt_has_done() {
    assertThat(writeOnce(Status.DATA_LOSS, Status.PERMISSION_DENIED))
        .isInstanceOf(Outcome.Unknown.class);
    assertThat(writeOnce(Status.PERMISSION_DENIED)).isInstanceOf(Outcome.Failed.class);
  }

  /// Released programs catch gRPC's exception.
  @Test
  void a_failed_read_throws_an_exception_of_the_client_that_is_also_one_of_grpc() {
    failingReads.set(1);
    List<RuntimeException> thrown = new ArrayList<>();
    run(attempt -> {
      try {
        return attempt.get("orders", ONE);
      } catch (StatusRuntimeException e) {
        thrown.add(e);
        throw e;
      }
    });
    assertThat(thrown)
        .singleElement()
        .isInstanceOfSatisfying(
            AttemptFailedException.class,
            e -> assertThat(e.failure().code()).isEqualTo("UNAVAILABLE"));
  }

  /// The node has no old values, only a new one.
  @Test
  void exceptions_of_a_slow_attempt_with_old_values_are_ignored() {
    rereads.set(true);
    aborts.set(1);
    run(attempt -> {
      for (int key = 0; key < 5; key++) {
        var unused = attempt.get("orders", Bytes.utf8("k" + key));
      }
      LockSupport.parkNanos(Duration.ofMillis(150).toNanos());
      return attempt.get("orders", ONE).orElseThrow();
    });
    assertThat(keysRead).extracting(RangeRequest::getSerializable).endsWith(false, true);
    assertThat(commits).as("one of them only validates reads").hasSize(2);
  }

  private Bytes readFiveKeysAndOneMoreInTheEnd(Transactions.Attempt attempt) {
    for (int key = 0; key < 5; key++) {
      var unused = attempt.get("orders", Bytes.utf8("k" + key));
    }
    return commits.isEmpty() ? ONE : attempt.get("orders", ONE).orElse(ONE);
  }

  private <A> void run(Transactions.Body<A> body) {
    Endpoint endpoint = new Endpoint("127.0.0.1", node.getPort());
    try (Transactions transactions = Transactions.of(List.of(endpoint), Duration.ofSeconds(10))) {
      assertThat(transactions.run(body)).isInstanceOf(Outcome.Done.class);
    }
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      if (failingReads.getAndDecrement() > 0) {
        answer.onError(Status.UNAVAILABLE.asRuntimeException());
        return;
      }
      keysRead.add(request);
      answer.onNext(RangeResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  private static final class SilentKeys extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {}
  }

  private static final class Learner extends TransactionsGrpc.TransactionsImplBase {
    private static final Status REFUSAL =
        Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> answer) {
      answer.onError(REFUSAL.asRuntimeException());
    }

    @Override
    public void list(ListRequest request, StreamObserver<ListResponse> answer) {
      answer.onError(REFUSAL.asRuntimeException());
    }
  }

  private final class Commits extends TransactionsGrpc.TransactionsImplBase {
    @Override
    public void list(ListRequest request, StreamObserver<ListResponse> answer) {
      answer.onNext(ListResponse.getDefaultInstance());
      answer.onCompleted();
    }

    @Override
    public void readAgain(ReadAgainRequest request, StreamObserver<ReadAgainResponse> answer) {
      if (!rereads.get()) {
        super.readAgain(request, answer); // it does not know the method
        return;
      }
      ReadAgainResponse.Builder response = ReadAgainResponse.newBuilder().setTurn(7);
      for (Part part : request.getPartsList()) {
        Found.Builder found = Found.newBuilder();
        part.getSeenList().forEach(seen -> found.addRanges(NEW_VALUE));
        response.addFound(found);
      }
      CompletableFuture.delayedExecutor(rereadsAfter.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> {
            answer.onNext(response.build());
            answer.onCompleted();
          });
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> answer) {
      commits.add(request);
      if (!refusal.get().isOk()) {
        answer.onError(refusal.get().asRuntimeException(refusalTrailers));
        return;
      }
      if (aborts.getAndDecrement() > 0) {
        answer.onError(Status.ABORTED.asRuntimeException());
        return;
      }
      answer.onNext(CommitResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  private final class GroupInTrailers implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
              if (group.get() != 0) {
                trailers.put(
                    Metadata.Key.of("quorate-keyspace-group", Metadata.ASCII_STRING_MARSHALLER),
                    Long.toString(group.get()));
              }
              if (headers.containsKey(HISTORY)) {
                trailers.put(HISTORY, Long.toString(history.get()));
              }
              super.close(status, trailers);
            }
          },
          headers);
    }
  }
}
