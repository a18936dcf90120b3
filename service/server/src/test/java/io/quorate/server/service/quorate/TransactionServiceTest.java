package io.quorate.server.service.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.CommitResponse;
import io.quorate.api.transaction.Decision;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.ListResponse;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.api.transaction.ReadAgainResponse;
import io.quorate.api.transaction.ResolveRequest;
import io.quorate.api.transaction.ResolveResponse;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionId;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.TransactionPart;
import io.quorate.runtime.LiveNode;
import io.quorate.server.call.TestCalls;
import io.quorate.server.call.TestCalls.FailedException;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.transaction.Protocol;
import io.quorate.transaction.TransactionMetadata;
import io.quorate.transaction.TransactionNode;
import io.quorate.transaction.TransactionOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The `Transactions` service as seen by clients.
class TransactionServiceTest {
  @TempDir private Path folder;

  private LiveNode node;
  private TransactionNode transactions;
  private TransactionService service;

  @BeforeEach
  void start() {
    node = LiveNode.found(LoneNode.settings(folder));
    transactions =
        TransactionNode.host(
            node,
            LoneNode.SELF,
            3,
            Map.of("north", 10L, "south", 11L),
            TransactionOptions.DEFAULT.withVoteTimeout(Duration.ofSeconds(20)));
    node.start();
    transactions.start();
    service =
        new TransactionService(
            transactions.coordinator(), transactions.inspection(), Runnable::run);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  // The service can only be called by method names.
  @SuppressWarnings("TypeParameterUnusedInFormals")
  private <A> A call(Object request) throws FailedException {
    try {
      return TestCalls.<Object, A>call(service.methods(), request).get(10, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw (FailedException) e.getCause();
    } catch (InterruptedException | java.util.concurrent.TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  private String failure(Object request) {
    try {
      return "answered: " + call(request);
    } catch (FailedException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static RequestOp put(String key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(text(key)).setValue(text(value)))
        .build();
  }

  private static Part.Builder part(String keyspace, RequestOp... writes) {
    return Part.newBuilder().setKeyspace(keyspace).addAllWrites(List.of(writes));
  }

  private static CommitRequest commit(Part.Builder... parts) {
    CommitRequest.Builder commit = CommitRequest.newBuilder().setWhenApplied(true);
    List.of(parts).forEach(commit::addParts);
    return commit.build();
  }

  private static Seen absent(String key) {
    return Seen.newBuilder().setKey(text(key)).setRevision(1).build();
  }

  private Optional<Bytes> value(String keyspace, String key) {
    return transactions.transactions().run(attempt -> attempt.get(keyspace, Bytes.utf8(key)));
  }

  @Test
  void an_aborted_transaction_reads_again_and_commits_with_its_reservation()
      throws FailedException {
    var _ =
        this.<CommitResponse>call(
            CommitRequest.newBuilder()
                .addParts(
                    Part.newBuilder()
                        .setKeyspace("north")
                        .addWrites(put("a", "1"))
                        .addWrites(put("c", "long".repeat(300_000)))
                        .addWrites(put("d", "4")))
                .build());
    Part.Builder aborted = Part.newBuilder().setKeyspace("north").addWrites(put("a", ""));
    for (String key : List.of("a", "b", "c", "d")) {
      aborted.addSeen(Seen.newBuilder().setKey(text(key)));
    }
    ReadAgainResponse again = call(ReadAgainRequest.newBuilder().addParts(aborted).build());
    List<RangeResponse> found = again.getFound(0).getRangesList();
    assertThat(found).extracting(RangeResponse::getCount).containsExactly(1L, 0L);
    assertThat(found.getFirst().getKvs(0).getValue()).isEqualTo(text("1"));
    long revision = found.getFirst().getHeader().getRevision();
    CommitResponse committed =
        call(
            CommitRequest.newBuilder()
                .addParts(
                    Part.newBuilder()
                        .setKeyspace("north")
                        .addSeen(
                            Seen.newBuilder().setKey(text("a")).setRevision(revision).setCount(1))
                        .addWrites(put("a", "2")))
                .setTurn(again.getTurn())
                .build());
    assertThat(committed.getRevisionsMap()).containsEntry("north", revision + 1);
    assertThat(
            failure(
                ReadAgainRequest.newBuilder()
                    .addParts(Part.newBuilder().setKeyspace("nowhere"))
                    .build()))
        .isEqualTo("UNAVAILABLE quorate: the keys cannot be read immediately");
  }

  @Test
  void a_commit_returns_the_transaction_id_and_the_revisions() throws FailedException {
    CommitResponse answer =
        call(commit(part("north", put("a", "1")), part("south", put("b", "2"))));
    assertThat(answer.getId().getOwner()).isEqualTo(1);
    assertThat(answer.getId().getSequence()).isEqualTo(1);
    assertThat(answer.getRevisionsMap())
        .containsExactlyInAnyOrderEntriesOf(Map.of("north", 2L, "south", 2L));
    assertThat(value("south", "b")).contains(Bytes.utf8("2"));
    RequestOp delete =
        RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(text("a")))
            .build();
    CommitResponse alone = call(commit(part("north", delete)));
    assertThat(alone.hasId()).isFalse();
    assertThat(value("north", "a")).isEmpty();
  }

  @Test
  void errors_contain_the_reason_and_whether_to_start_again() throws FailedException {
    call(commit(part("south", put("b", "1"))));
    assertThat(failure(commit(part("north", put("a", "1")), part("south").addSeen(absent("b")))))
        .isEqualTo(
            "ABORTED quorate: keys read from b on have changed in keyspace south; begin again");
    assertThat(failure(commit(part("north", put("a", "1")), part("nowhere", put("a", "1")))))
        .isEqualTo("INVALID_ARGUMENT quorate: there is no keyspace nowhere");
    assertThat(failure(commit(part("north", put("a", "1"), put("a", "2")))))
        .isEqualTo(
            "INVALID_ARGUMENT etcdserver: duplicate key given in txn request, in keyspace north");
    assertThat(failure(commit(part("north", put("a", "1")), part("north", put("b", "1")))))
        .isEqualTo("INVALID_ARGUMENT quorate: more than one part for keyspace north");
    RequestOp read =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(text("a"))).build();
    assertThat(failure(commit(part("north", read))))
        .isEqualTo(
            "INVALID_ARGUMENT quorate: only puts and deletions are allowed as writes, in keyspace"
                + " north");
    assertThat(value("north", "a")).isEmpty();
  }

  /// Creates a transaction whose coordinator has failed permanently.
  private TransactionId prepareInNorth(Protocol protocol) {
    TransactionId id = TransactionId.newBuilder().setOwner(99).setEpoch(1).setSequence(7).build();
    ByteBuffer name = ByteBuffer.allocate(24).putLong(99).putLong(1).putLong(7);
    CompletableFuture<Object> prepared = new CompletableFuture<>();
    transactions
        .find("north")
        .orElseThrow()
        .submit(
            new Command.Prepare(
                Bytes.wrap(name.array()),
                new TransactionMetadata(5, List.of("north", "south"), protocol).encode(),
                new TransactionPart(
                    List.of(), List.of(new Command.Put(Bytes.utf8("a"), Bytes.utf8("x"))))),
            prepared::complete);
    assertThat(prepared.join().toString()).contains("result=Prepare[");
    return id;
  }

  @Test
  void operators_list_and_resolve_prepared_transactions_and_this_is_recorded()
      throws FailedException {
    TransactionId id = prepareInNorth(Protocol.DECISION_LOG);
    ListResponse before = call(ListRequest.getDefaultInstance());
    assertThat(before.getTransactionsList())
        .singleElement()
        .satisfies(found -> {
          assertThat(found.getId()).isEqualTo(id);
          assertThat(found.getBegunMs()).isEqualTo(5);
          assertThat(found.getParticipantsList()).containsExactly("north", "south");
          assertThat(found.getPreparedInList()).containsExactly("north");
          assertThat(found.getDecision()).isEqualTo(Decision.UNDECIDED);
        });
    ResolveResponse resolved =
        call(ResolveRequest.newBuilder().setId(id).setWord("ann: test").build());
    assertThat(resolved.getDecision()).isEqualTo(Decision.ABORTED);
    call(commit(part("north", put("a", "1"))));
    ListResponse after = call(ListRequest.getDefaultInstance());
    assertThat(after.getTransactionsList()).isEmpty();
    assertThat(after.getResolutionsList())
        .singleElement()
        .satisfies(kept -> {
          assertThat(kept.getWord()).isEqualTo("ann: test");
          assertThat(kept.getDecision()).isEqualTo(Decision.ABORTED);
        });
  }

  @Test
  void the_outcome_of_an_earlier_two_phase_commit_must_be_given() throws FailedException {
    TransactionId id = prepareInNorth(Protocol.TWO_PHASE);
    assertThat(failure(ResolveRequest.newBuilder().setId(id).setWord("ann: test").build()))
        .startsWith(
            "FAILED_PRECONDITION quorate: transaction 63/1/7 uses classic two-phase commit");
    ListResponse unfinished = call(ListRequest.getDefaultInstance());
    assertThat(unfinished.getTransactions(0).getProtocolValue()).isOne();
  }

  @Test
  void finished_and_unknown_transactions_cannot_be_resolved() throws FailedException {
    CommitResponse committed =
        call(commit(part("north", put("a", "1")), part("south", put("b", "2"))));
    TransactionId never = committed.getId().toBuilder().setSequence(2).build();
    for (TransactionId id : List.of(never, committed.getId())) {
      assertThat(failure(ResolveRequest.newBuilder().setId(id).setWord("ann: test").build()))
          .isEqualTo(
              "NOT_FOUND quorate: there is no unfinished transaction 1/%d/%d"
                  .formatted(id.getEpoch(), id.getSequence()));
    }
    call(commit(part("north", put("a", "2")), part("south", put("b", "2"))));
    assertThat(value("north", "a")).contains(Bytes.utf8("2"));
  }

  @Test
  void resolving_requires_an_id_and_a_reason() {
    assertThat(failure(ResolveRequest.newBuilder().setWord("ann").build()))
        .isEqualTo("INVALID_ARGUMENT quorate: the id of the transaction is missing");
    assertThat(
            failure(ResolveRequest.newBuilder().setId(TransactionId.getDefaultInstance()).build()))
        .startsWith("INVALID_ARGUMENT quorate: a reason of");
  }
}
